// Reads every certificate that a TLS peer sent after its own, in the order sent.
//
// Only getPeerX509Certificate returns them all, and Node 20 and 22 never free them afterwards. Once
// the process has leaked its allowance, new connections record the handshake instead. That leaks
// nothing, but passes the connection through a JavaScript stream. Both ways return the same
// certificates, so the allowance affects speed and never a verdict.

import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { type Handshake, recordHandshake } from './tls-recorder.js';

/** Memory that Node.js may leak while reading chains, before handshakes are recorded instead. */
export const TLS_LEAKED_BYTES_MAX = 8 * 1_048_576;
/** Unrecorded handshakes in flight. Each may still leak one chain after the limit is reached. */
const TLS_NATIVE_HANDSHAKES_MAX = 128;

export type { Handshake };

/** Shared by all hosts, because leaked memory belongs to the process. */
export const nativeReads = { leakedBytes: 0, inFlight: 0 };

/** Approximately what OpenSSL allocates for a parsed certificate, besides copies of its bytes. */
const PARSED_BYTES = 4096;
const COPIES = 3;

/** `start` begins TLS on the transport that it is given. */
export function startHandshake(plain: Socket, start: (transport: Duplex) => TLSSocket): Handshake {
  if (process.versions.bun !== undefined || process.versions.deno !== undefined) {
    const socket = start(plain);
    return { socket, intermediates: () => readLinked(socket) };
  }
  return mustRecord() ? recordHandshake(plain, start) : nativeHandshake(start(plain));
}

export function mustRecord(): boolean {
  const { leakedBytes, inFlight } = nativeReads;
  return leakedBytes >= TLS_LEAKED_BYTES_MAX || inFlight >= TLS_NATIVE_HANDSHAKES_MAX;
}

export function nativeHandshake(socket: TLSSocket): Handshake {
  const finish = (): void => {
    nativeReads.inFlight -= 1;
    socket.off('secure', finish).off('close', finish);
  };
  nativeReads.inFlight += 1;
  socket.on('secure', finish).on('close', finish);
  return { socket, intermediates: () => readNative(socket) };
}

function readNative(socket: TLSSocket): readonly Uint8Array[] {
  const first = () => socket.getPeerX509Certificate()?.issuerCertificate;
  const chain: Uint8Array[] = [];
  for (let each = first(); each !== undefined; each = each.issuerCertificate) chain.push(each.raw);
  // The versions that leak the certificates also remove them from the socket.
  if (chain.length > 0 && first() === undefined) {
    for (const der of chain) nativeReads.leakedBytes += PARSED_BYTES + COPIES * der.length;
  }
  return chain;
}

/** Bun and Deno expose the chain only in this form. A self-signed certificate links to itself. */
function readLinked(socket: TLSSocket): readonly Uint8Array[] {
  const linked = new Set([socket.getPeerCertificate(true)]);
  for (const { issuerCertificate } of linked) {
    if (issuerCertificate?.raw !== undefined) linked.add(issuerCertificate);
  }
  return [...linked].slice(1).map(({ raw }) => raw);
}
