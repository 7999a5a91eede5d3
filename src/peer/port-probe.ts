// Finds out whether members run, for a program that has no peer certificate.

import { EMPTY_BYTES } from '../base/bytes.js';
import { JOINER_QUESTION_MS } from '../base/limits.js';
import type { Host } from '../host/host.js';
import { HttpClient } from '../rpc/http/http-client.js';
import { askThrough, tryingTls } from './ask.js';
import { placeOf } from './peer-url.js';
import type { AskPeer, PeerAnswer } from './ports.js';
import { parseIpAddress } from '../wire/ip-address.js';

const RUNNING: PeerAnswer = { status: 200, header: () => undefined, body: EMPTY_BYTES };

/** A TLS port gets no request. It counts as an empty response if it completes or rejects a handshake. */
export function probePeers(host: Host): AskPeer {
  const options = { ...host, connectTimeoutMs: JOINER_QUESTION_MS, idleConnectionsMax: 0 };
  const askPlain = askThrough(new HttpClient(options), host.timers);
  const ask: AskPeer = (question, done) => {
    const place = placeOf(question.url);
    if (place?.serverName === undefined) return askPlain(question, done);
    // TLS does not allow an IP address as the server name.
    const name = parseIpAddress(place.serverName) ? '' : place.serverName;
    let isCanceled = false;
    const tls = { serverName: name, alpn: [], skipVerification: true };
    host.network.connect(
      place.address,
      { tls, timeoutMs: question.timeoutMs },
      (error, connection) => {
        connection?.reset();
        if (!isCanceled)
          done(connection || error?.code === 'EPROTO' ? RUNNING : undefined, error?.message);
      },
    );
    return {
      cancel: () => {
        isCanceled = true;
      },
    };
  };
  return tryingTls(ask, host.clock);
}
