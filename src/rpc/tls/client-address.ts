// Whether a client comes from a machine that its certificate names, so that a stolen certificate is
// of no use elsewhere. One without names says nothing about that, and passes.
//
// Addresses are compared at once. Names need DNS, in both directions: what the address is called,
// and where the names of the certificate lead.
// Source: etcd client/pkg/transport/listener_tls.go (checkCertSAN).

import type { Network } from '../../host/host.js';
import { quoteGo } from '../../wire/grpc.js';
import { ipAddressText, parseIpAddress } from '../../wire/ip-address.js';
import { type CertificateNames, nameComplaint } from '../../wire/x509/x509.js';

type Resolver = Pick<Network, 'resolve'>;

/** Answers within the call where it needs no DNS. */
export function judgeClientAddress(
  network: Resolver,
  { names, host }: { readonly names: CertificateNames; readonly host: string },
  done: (complaint: string | undefined) => void,
): void {
  const { dnsNames, ipAddresses } = names;
  if (dnsNames.length === 0 && ipAddresses.length === 0) return done(undefined);
  const complaint = ipAddresses.length > 0 ? nameComplaint(names, host) : '';
  if (complaint === undefined || dnsNames.length === 0) return done(complaint);
  new NameSearch(network, dnsNames, host).begin((isFound, reason) => {
    if (isFound) return done(undefined);
    const known = dnsNames.map(quoteGo).join(' ');
    const why = reason === undefined ? '' : ` (${reason})`;
    done(`tls: ${quoteGo(host)} does not match any of DNSNames [${known}]${why}`);
  });
}

/** Asks one after the other until one leads to the address. */
class NameSearch {
  private readonly network: Resolver;
  private readonly names: readonly string[];
  /** What names must end with. */
  private readonly endings: readonly string[];
  private readonly host: string;
  private reason: string | undefined = undefined;

  constructor(network: Resolver, dnsNames: readonly string[], host: string) {
    this.network = network;
    this.names = dnsNames.filter((name) => !name.startsWith('*.'));
    this.endings = dnsNames.filter((name) => name.startsWith('*.')).map((name) => name.slice(1));
    this.host = host;
  }

  begin(done: (isFound: boolean, reason: string | undefined) => void): void {
    this.network.resolve('ptr', this.host, (error, answers) => {
      if (error !== undefined) this.reason = `lookup ${this.host}: ${error.code}`;
      const called = answers.map((name) => name.replace(/\.$/, ''));
      const isCalled = called.some(
        (name) => this.names.includes(name) || this.endings.some((end) => name.endsWith(end)),
      );
      if (isCalled) done(true, undefined);
      else this.ask(0, done);
    });
  }

  private ask(at: number, done: (isFound: boolean, reason: string | undefined) => void): void {
    const name = this.names[at];
    if (name === undefined) return done(false, this.reason);
    this.network.resolve('address', name, (error, answers) => {
      if (error !== undefined) this.reason = `lookup ${name}: ${error.code}`;
      if (answers.some((answer) => isSameAddress(answer, this.host))) done(true, undefined);
      else this.ask(at + 1, done);
    });
  }
}

function isSameAddress(one: string, other: string): boolean {
  const [first, second] = [parseIpAddress(one), parseIpAddress(other)];
  if (first === undefined || second === undefined) return false;
  return ipAddressText(first) === ipAddressText(second);
}
