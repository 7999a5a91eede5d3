// The peer interfaces of a member that reaches no other member.

import type { Timers } from '../../host/host.js';
import type { AskPeer, PeerTransport } from '../../peer/ports.js';

export function connectNobody(): PeerTransport {
  return {
    setPeers: () => undefined,
    send: () => undefined,
    sendSnapshot: (_message, database) => database.release(),
    activeSinceUs: () => undefined,
    stop: () => undefined,
  };
}

/** Each request ends without a response, in a later event. */
export function askNobody(timers: Timers): AskPeer {
  return (_question, done) => timers.after(0, () => done(undefined));
}
