// TLS of a port, joined to the log: who was refused is told in the line that etcd's operators
// search for, with whom his certificate names.
//
// Who is refused tries again, members ten times a second. So the same reason is told once a minute
// for each machine, with how often it was left out meanwhile.
// Source: etcd server/embed/config_logging.go.

import { REFUSAL_REPORT_MS, REFUSALS_KNOWN_MAX } from '../base/limits.js';
import type { LogFields, Logger } from '../base/log.js';
import type { Address, Clock } from '../host/host.js';
import type { PortTls } from '../rpc/port-sharing.js';
import { refusedByOther } from '../rpc/http/refused-handshakes.js';
import type { Peer } from '../rpc/server-call.js';
import type { TlsCredentials } from '../rpc/tls/tls-credentials.js';
import { parseCertificate } from '../wire/x509/x509.js';

export interface SecurePortOptions {
  readonly clock: Pick<Clock, 'monotonicUs'>;
  readonly log: Logger;
  readonly credentials: TlsCredentials;
  /** What is spoken inside, the preferred first. */
  readonly alpn: readonly string[];
  /** Clients must come from an address that their certificate names. */
  readonly checksAddress: boolean;
  readonly endpoint: 'client' | 'peer';
}

export function securePort(options: SecurePortOptions): PortTls {
  const { credentials, alpn, checksAddress } = options;
  const refusals = new Refusals(options);
  return {
    options: () => credentials.server(alpn),
    judge: (peer, done) => {
      if (checksAddress) credentials.judgeWithAddress(peer, done);
      else credentials.judge(peer, done);
    },
    refused: (peer, error) => refusals.tell(peer, error),
    // A client may only look whether somebody listens; a member always has something to say.
    ...(options.endpoint === 'peer' && {
      leftSilently: (peer) => refusals.tell(peer, refusedByOther('closed without sending data')),
    }),
  };
}

interface Refusal {
  readonly toldAtUs: number;
  leftOut: number;
}

class Refusals {
  private readonly clock: SecurePortOptions['clock'];
  private readonly log: Logger;
  private readonly message: string;
  /** By machine and reason, those told last behind. */
  private readonly known = new Map<string, Refusal>();

  constructor({ clock, log, endpoint }: SecurePortOptions) {
    this.clock = clock;
    this.log = log;
    this.message = `rejected connection on ${endpoint} endpoint`;
  }

  tell(peer: Peer, error: string): void {
    const { address } = peer;
    const key = `${address.kind === 'tcp' ? address.host : ''} ${error}`;
    const former = this.known.get(key);
    const nowUs = this.clock.monotonicUs();
    if (former !== undefined && nowUs - former.toldAtUs < REFUSAL_REPORT_MS * 1000) {
      former.leftOut += 1;
      return;
    }
    this.known.delete(key);
    this.known.set(key, { toldAtUs: nowUs, leftOut: 0 });
    if (this.known.size > REFUSALS_KNOWN_MAX) this.known.delete([...this.known.keys()][0] ?? '');
    const leftOut = former?.leftOut ?? 0;
    const fields = { ...peerFields(peer), error, ...(leftOut > 0 && { 'left-out': leftOut }) };
    this.log.warn(this.message, fields);
  }
}

function peerFields({ address, certificate }: Peer): LogFields {
  const [own] = certificate?.chain ?? [];
  const names = own && parseCertificate(own);
  return {
    'remote-addr': textOf(address),
    ...(names !== undefined && {
      'ip-addresses': names.ipAddresses,
      'dns-names': names.dnsNames,
    }),
  };
}

function textOf(address: Address): string {
  if (address.kind === 'unix') return '@';
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  return `${host}:${address.port}`;
}
