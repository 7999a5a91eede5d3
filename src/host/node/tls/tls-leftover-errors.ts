// OpenSSL validates a client's chain by itself, although etcd-ts does not use the result. If it tries
// the wrong one of two CAs with the same name, the failed signature check stays in its error queue.
// When the handshake then waits for more bytes, Node mistakes that entry for a failed handshake and
// destroys the socket. Node has no public way to prevent this.

import type { TLSSocket } from 'node:tls';

interface WithHandle {
  readonly _handle?: { onerror?: (error: Error) => void };
}

/** The message lists the whole queue, and a failed handshake always adds an `SSL routines` entry. */
function isLeftover({ message }: Error): boolean {
  return /^\w+:error:/.test(message) && !message.includes(':SSL routines:');
}

export function ignoreLeftoverErrors(socket: TLSSocket): void {
  const handle = (socket as WithHandle)._handle;
  const onError = handle?.onerror;
  if (handle !== undefined && onError !== undefined) {
    handle.onerror = (error) => {
      if (!isLeftover(error)) onError.call(handle, error);
    };
  }
}
