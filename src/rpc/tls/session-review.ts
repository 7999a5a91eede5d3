// Ends open connections whose certificate has been revoked, or whose CA is no longer trusted.
//
// - Expiry ends none: a connection outlives the renewal of its certificate, and members that are
//   still connected keep a cluster with expired certificates running.
// - A CA file counts only when it is complete and has stopped changing. Half a CRL revokes less, not more.
// - A CA file that stops verifying the own certificate is probably the wrong file, and ends none.
// - Removing a CA ends no connection between members. The other member may not have the new files yet,
//   and could then not connect again.
// - A connection gets time to finish its requests, so that the last step of a CA rotation fails none.

import { latin1 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { hasDamagedPemBlock, isCutPem } from '../../base/pem.js';
import { ThrottledLog } from '../../base/throttled-log.js';
import type { Host, TimerHandle, TlsSession, TlsSessions } from '../../host/host.js';
import { hostAndPort } from '../../wire/ip-address.js';
import { CaSet } from './ca-set.js';
import { type Revoked, revocationError } from './revocation.js';
import type { VolumeProbe } from './volume-probe.js';

/** A file that is not set, or cannot be used, is undefined. */
export interface Trust {
  readonly caPem: string | undefined;
  readonly revoked: Revoked | undefined;
}

interface ReviewPorts {
  readonly host: Pick<Host, 'clock' | 'timers' | 'crypto'>;
  readonly log: Logger;
  readonly volume: VolumeProbe;
  readonly caPath: string;
  readonly isPeerSide: boolean;
  readonly readOwnChain: () => Chain;
  readonly readTrust: () => Trust;
}

type Chain = readonly Uint8Array[];

const INTERVAL_MS = 1000;
const SETTLE_US = 2_000_000;
const REVOKED_GRACE_MS = 2000;
/** Longer, because many clients reconnect at the same time, which delays requests. */
const ROTATED_GRACE_MS = 5000;
const SLICE_US = 4000;
const CA_USE_US = 86_400_000_000;
const CAS_MAX = 64;

export class SessionReview implements TlsSessions {
  private readonly ports: ReviewPorts;
  private readonly log: ThrottledLog;
  /** With what each was last checked against. */
  private readonly open = new Map<TlsSession, Trust & { readonly ca: string }>();
  private readonly retiring = new Map<TlsSession, TimerHandle>();
  /** One chain for each CA. */
  private readonly used = new Map<string, { ca: string; chain: Chain; atUs: number }>();
  private seen:
    | { readonly caPem: string | undefined; readonly sinceUs: number; isCut?: boolean }
    | undefined;
  /** The CA file in spite of which connections stay open. */
  private doubted: string | undefined;
  /** The versions of the CA file that are being compared. */
  private readonly caSets = new Map<Trust['caPem'], CaSet>();
  /** Runs only while a connection is open. */
  private timer: TimerHandle | undefined;

  constructor(ports: ReviewPorts) {
    this.ports = ports;
    this.log = new ThrottledLog(ports.log, ports.host.clock);
  }

  add(session: TlsSession): void {
    const { chain } = session.certificate;
    const key = (chain.length > 1 ? chain.slice(1) : chain).map((der) => latin1(der)).join();
    const use = this.used.get(key) ?? { ca: key, chain, atUs: 0 };
    use.atUs = this.ports.host.clock.monotonicUs();
    if (this.used.size < CAS_MAX) this.used.set(key, use);
    this.open.set(session, { ca: use.ca, caPem: session.caPem, revoked: undefined });
    if (this.timer === undefined) this.schedule(INTERVAL_MS);
  }

  delete(session: TlsSession): void {
    this.open.delete(session);
    this.retiring.get(session)?.cancel();
    this.retiring.delete(session);
    if (this.open.size > 0) return;
    this.timer?.cancel();
    this.timer = undefined;
    this.seen = undefined;
    this.doubted = undefined;
    this.caSets.clear();
  }

  doubtsCaFile(): boolean {
    return this.doubted !== undefined;
  }

  /** A chain for each CA that has an open connection, or has verified one within a day. */
  recentChains(): Chain[] {
    const nowUs = this.ports.host.clock.monotonicUs();
    const connected = new Set(Array.from(this.open.values(), ({ ca }) => ca));
    for (const [ca, { atUs }] of this.used)
      if (nowUs - atUs > CA_USE_US && !connected.has(ca)) this.used.delete(ca);
    return Array.from(this.used.values(), ({ chain }) => chain);
  }

  private schedule(delayMs: number): void {
    this.timer = this.ports.host.timers.after(delayMs, () =>
      this.ports.volume.whenResponsive(this.onDue),
    );
  }

  private readonly onDue = (): void => {
    if (this.open.size === 0) return;
    const isComplete = this.review();
    this.timer?.cancel();
    this.timer = undefined;
    if (this.open.size > 0) this.schedule(isComplete ? INTERVAL_MS : 0);
  };

  /** Returns false if its time slice ended first. */
  private review(): boolean {
    const { clock } = this.ports.host;
    const { caPem: read, revoked } = this.ports.readTrust();
    const settled = this.settle(read);
    const spared = this.sparedBy(settled);
    const startUs = clock.monotonicUs();
    for (const [session, checked] of this.open) {
      const caPem = spared.includes(checked.caPem) ? checked.caPem : (settled ?? checked.caPem);
      if (caPem === checked.caPem && revoked === checked.revoked) continue;
      this.open.set(session, { ...checked, caPem, revoked });
      const { chain } = session.certificate;
      const revocation = revoked && revocationError(chain, revoked);
      if (revocation !== undefined) this.end(session, revocation, REVOKED_GRACE_MS);
      else if (caPem !== checked.caPem && !this.isTrusted(chain, caPem)) this.onCaRemoved(session);
      if (clock.monotonicUs() - startUs > SLICE_US) return false;
    }
    if (spared.length === 0) this.caSets.clear();
    return true;
  }

  private onCaRemoved(session: TlsSession): void {
    if (!this.ports.isPeerSide) {
      this.end(session, 'its CA is not in the CA file', ROTATED_GRACE_MS);
      return;
    }
    const { commonName } = session.certificate;
    const message =
      'keeping a peer connection whose CA is no longer in the CA file; to end it, revoke its certificate or restart this member';
    this.log.write({ message, source: commonName }, () => ({ 'common-name': commonName }));
  }

  /** The earlier CA files of open connections that verify the own certificate, if `caPem` does not. */
  private sparedBy(caPem: string | undefined): Trust['caPem'][] {
    if (caPem === undefined) return [];
    const earlier = new Set<Trust['caPem']>();
    for (const one of this.open.values()) if (one.caPem !== caPem) earlier.add(one.caPem);
    const verifies = (pem: Trust['caPem']): boolean =>
      this.isTrusted(this.ports.readOwnChain(), pem);
    const spared = earlier.size === 0 || verifies(caPem) ? [] : [...earlier].filter(verifies);
    if (spared.length > 0 && this.doubted !== caPem) {
      this.ports.log.warn(
        'the CA file no longer verifies the local certificate; keeping open connections, but new ones may fail; restore the CA file, or replace the certificate',
        { path: this.ports.caPath },
      );
    }
    this.doubted = spared.length > 0 ? caPem : undefined;
    return spared;
  }

  private settle(caPem: string | undefined): string | undefined {
    const nowUs = this.ports.host.clock.monotonicUs();
    if (this.seen === undefined || this.seen.caPem !== caPem) {
      this.seen = { caPem, sinceUs: nowUs };
      this.caSets.clear();
    }
    if (caPem === undefined || nowUs - this.seen.sinceUs < SETTLE_US) return undefined;
    this.seen.isCut ??= hasDamagedPemBlock(caPem) || isCutPem(caPem);
    return this.seen.isCut ? undefined : caPem;
  }

  private isTrusted(presented: Chain, caPem: string | undefined): boolean {
    const cas = this.caSets.get(caPem) ?? new CaSet(this.ports.host.crypto, caPem);
    this.caSets.set(caPem, cas);
    return cas.verifies(presented);
  }

  private end(session: TlsSession, error: string, graceMs: number): void {
    const { remote, certificate } = session;
    const message = 'closing a connection whose certificate is no longer trusted';
    this.log.write({ message, source: `${certificate.commonName} ${error}` }, () => ({
      'remote-addr': remote.kind === 'tcp' ? hostAndPort(remote) : '@',
      'common-name': certificate.commonName,
      error,
    }));
    this.open.delete(session);
    const timer = this.ports.host.timers.after(graceMs, () => session.close());
    this.retiring.set(session, timer);
    session.retire();
  }
}
