// A question to another member over plain HTTP, whoever asks: a member that joins and has no server
// yet, or one that serves.

import { latin1 } from '../base/bytes.js';
import { PEER_ANSWER_BYTES_MAX } from '../base/limits.js';
import type { Clock, Timers } from '../host/host.js';
import type { HttpClient } from '../rpc/http/http-client.js';
import { placeOf, withTlsForms } from './peer-url.js';
import type { AskPeer } from './ports.js';

export function askThrough(client: HttpClient, timers: Timers): AskPeer {
  return ({ url, method, path, headers = [], body, timeoutMs, staleAfterMs }, done) => {
    const place = placeOf(url);
    if (place === undefined)
      return timers.after(0, () => done(undefined, `invalid peer URL ${url}`));
    const hasBody = body === undefined ? {} : { body };
    const request = { ...place, method, target: path, headers, staleAfterMs, ...hasBody };
    const limits = { timeoutMs, bodyBytesMax: PEER_ANSWER_BYTES_MAX };
    return client.request(request, limits, (error, response) => {
      if (response === undefined) {
        done(undefined, error?.message);
        return;
      }
      const { status, headers: fields, body: bytes } = response;
      done({ status, header: (name) => fields.get(name), body: bytes });
    });
  };
}

/** What Go's HTTP server says to plaintext on a TLS port. */
const NEEDS_TLS = 'Client sent an HTTP request to an HTTPS server';

/** Repeats a request with TLS, within its timeout, if the peer does not respond to plaintext. */
export function tryingTls(ask: AskPeer, clock: Clock): AskPeer {
  return (question, done) => {
    const startUs = clock.monotonicUs();
    let pending = ask(question, (answer, reason) => {
      const needsTls =
        !answer || (answer.status === 400 && latin1(answer.body).includes(NEEDS_TLS));
      if (!needsTls) return done(answer, reason);
      const [, url] = withTlsForms([question.url]);
      const timeoutMs = question.timeoutMs - Math.ceil((clock.monotonicUs() - startUs) / 1000);
      if (url === undefined || timeoutMs <= 0) done(answer, reason);
      else pending = ask({ ...question, url, timeoutMs }, done);
    });
    return { cancel: () => pending.cancel() };
  };
}
