// TLS of a port, joined to the log: who was refused is told in the line that etcd's operators
// search for, with whom his certificate names.
//
// Who is refused tries again, members ten times a second. So the same reason is told once a minute
// for each machine, with how often it was left out meanwhile.
// Source: etcd server/embed/config_logging.go.

import { ThrottledLog } from '../base/throttled-log.js';
import type { LogFields, Logger } from '../base/log.js';
import type { Address, Clock } from '../host/host.js';
import type { PortTls, RejectedCertificate } from '../rpc/port-sharing.js';
import { refusedByOther } from '../rpc/http/refused-handshakes.js';
import type { Peer } from '../rpc/server-call.js';
import type { CertificateCheck, TlsCredentials } from '../rpc/tls/tls-credentials.js';
import { hostAndPort } from '../wire/ip-address.js';
import { quote } from '../base/quote.js';
import { encodeRejectionNotice } from '../wire/rejection-notice.js';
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

const PEER_CAUSES: Readonly<Record<CertificateCheck, string>> = {
  chain: 'is not valid under --peer-trusted-ca-file (peer-ca.crt in --certs-dir)',
  commonName: 'is not listed in --peer-cert-allowed-cn',
  hostname: 'has no host that --peer-cert-allowed-hostname lists',
  revocation: 'is rejected by --peer-crl-file',
  address:
    'does not list the source address, which is required without --peer-skip-client-san-verification',
};
/** As in RFC 5280. An unverified certificate may claim a name of any length. */
const COMMON_NAME_LENGTH_MAX = 64;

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
      refused: (peer, error, certificate) =>
        refusals.tell(peer, error, certificate && causeOf(certificate)),
      notice: (error, certificate) => encodeRejectionNotice(`${causeOf(certificate)}: ${error}`),
    }),
  };
}

function causeOf({ commonName, check }: RejectedCertificate): string {
  return `the certificate with CN ${quote(commonName.slice(0, COMMON_NAME_LENGTH_MAX))} ${PEER_CAUSES[check]}`;
}

class Refusals {
  private readonly log: ThrottledLog;
  private readonly message: string;

  constructor({ clock, log, endpoint }: SecurePortOptions) {
    this.log = new ThrottledLog(log, clock);
    this.message = `rejected connection on ${endpoint} endpoint`;
  }

  tell(peer: Peer, error: string, cause?: string): void {
    const { address } = peer;
    // The error of an expired certificate changes every second.
    const problem = error.replace(/current time \S+/, '');
    const source = `${address.kind === 'tcp' ? address.host : ''} ${problem}`;
    this.log.write({ message: this.message, source }, () => ({
      ...peerFields(peer),
      error,
      ...(cause && { cause }),
    }));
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
  return address.kind === 'unix' ? '@' : hostAndPort(address);
}
