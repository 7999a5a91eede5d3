// The security findings of `doctor`. A cluster may be open on purpose, so they are only advice,
// unless the operator asks for a strict check, or the peer port bypasses the enabled authentication.

import type { MemberFacts, Observation } from './facts.js';
import { namesOf, orPassed } from './wording.js';

export interface ListenerFacts {
  readonly kind: 'client' | 'peer';
  /** Its address is neither loopback nor a Unix socket. */
  readonly isExposed: boolean;
  /** `ignored` is plaintext despite TLS flags. `unknown` is either `server` or `mutual`. */
  readonly tls: 'none' | 'ignored' | 'server' | 'mutual' | 'unknown';
}

export interface MemberSecurity {
  readonly member: MemberFacts;
  readonly listeners: readonly ListenerFacts[];
  /** False if they are only inferred from its advertised URLs. */
  readonly isReported: boolean;
}

export interface SecurityFacts {
  readonly members: readonly MemberSecurity[];
  /** Undefined if it is unknown. */
  readonly isAuthEnabled: boolean | undefined;
}

interface Rule {
  readonly kind: ListenerFacts['kind'];
  /** Receives a member's listeners of that kind. */
  readonly applies: (listeners: readonly ListenerFacts[]) => boolean;
  readonly message: (names: string) => string;
  readonly bypassesAuth?: true;
  readonly fix?: string;
}

const exposed =
  (...modes: ListenerFacts['tls'][]): Rule['applies'] =>
  (listeners) =>
    listeners.some(({ isExposed, tls }) => isExposed && modes.includes(tls));

const PEER_TLS_FIX = 'Follow "Enable peer TLS without downtime" in docs/operating/CLUSTER.md.';
const DESPITE_AUTH = 'It can do so although authentication is enabled.';

const RULES: readonly Rule[] = [
  {
    kind: 'client',
    applies: exposed('none', 'ignored'),
    message: (names) => `Clients reach ${names} in plaintext on an address other than loopback.`,
    fix: 'Use --certs-dir and only https URLs; see "Turn on TLS in a running cluster" in docs/operating/CERTIFICATES.md.',
  },
  {
    kind: 'peer',
    applies: exposed('none', 'ignored'),
    message: (names) =>
      `The peer port of ${names} is plaintext and unauthenticated, so any host that reaches it can read and change all data.`,
    bypassesAuth: true,
    fix: PEER_TLS_FIX,
  },
  {
    kind: 'peer',
    applies: exposed('server'),
    message: (names) =>
      `The peer port of ${names} requires no certificate, so any host that reaches it can read and change all data.`,
    bypassesAuth: true,
    fix: 'Use --certs-dir, or --peer-trusted-ca-file and --peer-client-cert-auth without --peer-auto-tls.',
  },
  {
    kind: 'peer',
    applies: exposed('unknown'),
    message: (names) => `Not checked: whether the peer port of ${names} requires a certificate.`,
  },
  ...(['client', 'peer'] as const).map(
    (kind): Rule => ({
      kind,
      applies: (all) => all.length > 0 && all.every(({ tls }) => tls === 'ignored'),
      message: (names) => `The ${kind} TLS flags of ${names} protect no ${kind} URL.`,
      fix: `Use https in --listen-${kind}-urls and in the advertised ${kind} URLs.`,
    }),
  ),
];

export function security(facts: SecurityFacts, isStrict: boolean): Observation[] {
  const severity = isStrict ? 'warning' : 'info';
  const namesWhere = (test: (one: MemberSecurity) => boolean): string =>
    namesOf(facts.members.filter(test).map(({ member }) => member));
  const problems = RULES.flatMap(({ kind, applies, message, fix, bypassesAuth }): Observation[] => {
    const names = namesWhere(({ listeners }) =>
      applies(listeners.filter((one) => one.kind === kind)),
    );
    if (names === '') return [];
    const finding: Observation = { severity, message: message(names), ...(fix && { fix }) };
    if (!bypassesAuth || !facts.isAuthEnabled) return [finding];
    return [{ ...finding, severity: 'warning', message: `${finding.message} ${DESPITE_AUTH}` }];
  });
  const local = namesWhere(admitsOnlyLocalPeers);
  if (local !== '' && facts.isAuthEnabled) {
    problems.push({
      severity: 'info',
      message: `The peer port of ${local} requires no certificate, so any local process can read and change all data. ${DESPITE_AUTH}`,
      fix: PEER_TLS_FIX,
    });
  }
  const unknown = namesWhere(({ listeners }) => listeners.length === 0);
  if (unknown !== '')
    problems.push({ severity, message: `Not checked: the URLs of ${unknown} are unknown.` });
  const unprobed = namesWhere(({ listeners }) =>
    exposed('unknown')(listeners.filter(isForClients)),
  );
  if (unprobed !== '' && !facts.isAuthEnabled)
    problems.push({
      severity,
      message: `Not checked: whether the client port of ${unprobed} requires a certificate.`,
    });
  const open = namesWhere(admitsAnyClient);
  if (open !== '' && facts.isAuthEnabled === undefined)
    problems.push({ severity, message: 'Not checked: whether authentication is enabled.' });
  else if (open !== '' && !facts.isAuthEnabled) {
    problems.push({
      severity,
      message: `Authentication is disabled, so every client that can connect to ${open} has full access.`,
      fix: 'Require client certificates, with --certs-dir or --client-cert-auth, once every client has one. Or, except under Kubernetes, give your applications users and roles, and then run "etcdctl auth setup".',
    });
  }
  const inferred = namesWhere(({ isReported }) => !isReported);
  const caveat = inferred && ` Only the advertised URLs of ${inferred} were checked.`;
  return orPassed(problems, `No address other than loopback lacks TLS or authentication.${caveat}`);
}

/** Its peer port requires no certificate, but other machines cannot reach it. */
function admitsOnlyLocalPeers({ listeners }: MemberSecurity): boolean {
  const open = listeners.filter(
    ({ kind, tls }) => kind === 'peer' && tls !== 'mutual' && tls !== 'unknown',
  );
  return open.length > 0 && open.every(({ isExposed }) => !isExposed);
}

/**
 * A port that requires a client certificate authenticates its clients. Kubernetes relies on that
 * alone, and `auth setup` would lock out kube-apiserver, which is not a user.
 */
function admitsAnyClient({ listeners }: MemberSecurity): boolean {
  return exposed('none', 'ignored', 'server')(listeners.filter(isForClients));
}

function isForClients({ kind }: ListenerFacts): boolean {
  return kind === 'client';
}
