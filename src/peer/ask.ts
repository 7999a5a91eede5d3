// A question to another member over plain HTTP, whoever asks: a member that joins and has no server
// yet, or one that serves.

import { PEER_ANSWER_BYTES_MAX } from '../base/limits.js';
import type { Timers } from '../host/host.js';
import type { HttpClient } from '../rpc/http/http-client.js';
import { placeOf } from './peer-url.js';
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
