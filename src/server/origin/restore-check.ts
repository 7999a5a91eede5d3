// Keeps a restored member apart from every peer that did not begin with the same data.
//
// No Raft message passes between this member and a blocked peer, so only equal members can form a quorum.
// Each peer is examined until it is accepted, and the origin file keeps that over restarts. The member
// stops if so many peers differ that it cannot be in a majority. The check begins during boot, where a
// refusal leaves the directory unchanged.

import { PEER_REMOTES_MAX } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { Refusal } from '../../base/refusal.js';
import { hex, type MemberId } from '../../base/units.js';
import type { Membership } from '../../cluster/membership.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import { DiskError, type Host, type TimerHandle } from '../../host/host.js';
import type { AskPeer } from '../../peer/ports.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { storeVerdict } from '../../storage/verdict-file.js';
import { NOT_RESTORED } from './comparison.js';
import {
  ACCEPTED,
  BLOCKED,
  hasProvisional,
  isUnused,
  noncesOf,
  type Origin,
  PROVISIONAL,
  tagOf,
  writeOrigin,
} from './origin-file.js';
import { PeerExamination, type Result, type RunningMember } from './peer-examination.js';
import { minorityRefusal } from './refusals.js';

const PAUSE_MS_MIN = 25;
const PAUSE_MS_MAX = 400;
const SAVE_RETRY_MS = 1000;
/** An examination may make the peer hash its database, so it gets this many times as long to rest. */
const REST_FACTOR = 4;

const DIFFERS = 'a peer was not restored from the same data as this member';
const DIFFERS_HINT =
  'Restore all members from one snapshot file with the same flags, and stop every other member of the old cluster';
const WAITING = 'waiting to compare the restored data with a peer';
const WAITING_HINT =
  'Start that member. If it runs and has the same data, --restore-check=false skips the comparison';

export interface RestoreCheckPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly member: MemberOptions;
  readonly askPeer: AskPeer;
  readonly paths: DataDirPaths;
}

export interface CheckedMember extends RunningMember {
  lead(): MemberId;
  /** The set of blocked peers has changed. */
  onChanged(): void;
  onRefused(error: Error): void;
}

type Failure = Exclude<Result, { kind: 'same' }>;

export class RestoreCheck {
  readonly origin: Origin;
  private readonly ports: RestoreCheckPorts;
  private readonly booted: Membership;
  private readonly blocked = new Set<MemberId>();
  private readonly examinations = new Map<MemberId, { cancel(): void }>();
  /** The latest one that was logged for each peer. */
  private readonly failures = new Map<MemberId, Failure>();
  private readonly announcedUrls = new Map<MemberId, readonly string[]>();
  /** Accepted peers that have come back with another data directory. */
  private readonly replaced = new Set<MemberId>();
  private saveTimer: TimerHandle | undefined;
  private running: CheckedMember | undefined;
  private bootTimer: TimerHandle | undefined;
  private onDecided: ((refusal?: string) => void) | undefined;
  private awaitsFirstLeader: boolean;
  private isUnsaved: boolean;
  private isStopped = false;

  constructor(ports: RestoreCheckPorts, origin: Origin, membership: Membership) {
    this.ports = ports;
    this.origin = origin;
    this.booted = membership;
    this.awaitsFirstLeader = isUnused(origin);
    this.isUnsaved = isUnused(origin);
    for (const [id, state] of Object.entries(origin.peers))
      if (state === BLOCKED) this.blocked.add(BigInt(`0x${id}`));
  }

  /** Calls `done` when a majority is equal or cannot be, and after an election timeout at the latest. */
  begin(done: (refusal?: string) => void): void {
    const { host, member } = this.ports;
    const waitMs = isUnused(this.origin) ? member.electionTimeoutMs : 0;
    this.bootTimer = host.timers.after(waitMs, () => this.decided());
    this.onDecided = done;
    for (const { id } of this.booted.members()) if (this.isOpen(id)) this.examineLater(id, 0);
  }

  /** For --force-new-cluster. The origin stays known, so that the removed members accept their removal. */
  skip(): void {
    for (const id of Object.keys(this.origin.peers)) this.record(BigInt(`0x${id}`), ACCEPTED);
  }

  /** Call it before the first Raft message. */
  attach(running: CheckedMember): void {
    this.running = running;
    this.save();
  }

  /** Calls `done`, possibly at once, when the member may serve clients. */
  whenConfirmed(done: () => void): void {
    if (!hasProvisional(this.origin) || this.hasEqualMajority()) done();
    else this.onDecided = done;
  }

  stop(): void {
    this.isStopped = true;
    this.onDecided = undefined;
    this.bootTimer?.cancel();
    this.saveTimer?.cancel();
    for (const examination of this.examinations.values()) examination.cancel();
  }

  /** Called for each Raft message. */
  blocks(id: MemberId): boolean {
    if (this.replaced.has(id)) return true;
    if (this.membership().member(id) !== undefined) return this.blocked.has(id);
    if (!this.blocked.has(id) && !this.isSuspect(id)) return false;
    const isIdle = !this.examinations.has(id) && this.differenceOf(id) === undefined;
    if (isIdle && this.examinations.size < PEER_REMOTES_MAX) this.examineLater(id, PAUSE_MS_MIN);
    return true;
  }

  /** A blocked peer has dialed this member. */
  onDialed(id: MemberId, peerUrls: readonly string[]): void {
    if (this.examinations.has(id)) this.announcedUrls.set(id, peerUrls);
  }

  /** Call it before anything else is read from a connection. Go etcd and earlier releases have no tag. */
  onTag(id: MemberId, tag: string | undefined): void {
    const isExpected = tag === undefined || tag === tagOf(this.origin);
    if (isExpected || !(hex(id) in noncesOf({ peers: this.origin.peers }))) {
      if (this.replaced.delete(id)) this.running?.onChanged();
    } else if (!this.replaced.has(id)) {
      this.replaced.add(id);
      const fields = { 'remote-peer-id': hex(id), reason: NOT_RESTORED, hint: DIFFERS_HINT };
      this.ports.log.error(DIFFERS, fields);
    }
  }

  /** Why the peer is known to differ. */
  differenceOf(id: MemberId): string | undefined {
    if (this.replaced.has(id)) return NOT_RESTORED;
    const failure = this.failures.get(id);
    return failure?.kind === 'different' ? failure.reason : undefined;
  }

  onLeader(): void {
    this.awaitsFirstLeader = false;
  }

  /**
   * The old cluster may have had more members, whose longer logs would win an election. But a member that
   * was down must accept a leader that was added meanwhile. So a sender that is not a member waits only
   * while this member has another leader, or has never had one.
   */
  private isSuspect(id: MemberId): boolean {
    const lead = this.running?.lead() ?? 0n;
    if (hex(id) in this.origin.peers || this.membership().removedIds().length > 0) return false;
    return this.awaitsFirstLeader || (lead !== 0n && lead !== id);
  }

  private isOpen(id: MemberId): boolean {
    return [BLOCKED, PROVISIONAL].includes(this.origin.peers[hex(id)]);
  }

  private membership(): Membership {
    return this.running?.state().membership ?? this.booted;
  }

  private examineLater(id: MemberId, pauseMs: number): void {
    if (this.isStopped) return;
    const timer = this.ports.host.timers.after(pauseMs, () => this.examine(id, pauseMs));
    this.examinations.set(id, timer);
  }

  private examine(id: MemberId, pauseMs: number): void {
    const { host, member } = this.ports;
    const startUs = host.clock.monotonicUs();
    const ports = {
      ...this.ports,
      origin: this.origin,
      timeoutMs: requestTimeoutMs(member) / 2,
      surveyMs: member.electionTimeoutMs / 2,
      announcedUrls: (peerId: MemberId) => this.announcedUrls.get(peerId) ?? [],
      membership: () => this.membership(),
      running: () => this.running,
    };
    const examination = new PeerExamination(ports, id, (result) => {
      const tookMs = (host.clock.monotonicUs() - startUs) / 1000;
      const restMs = result.kind === 'different' ? REST_FACTOR * tookMs : 0;
      this.examinations.delete(id);
      if (result.kind === 'same') {
        if (result.nonces) this.origin.inherited = { ...this.origin.inherited, ...result.nonces };
        this.record(id, result.state);
      } else this.fail(id, result, pauseMs >= PAUSE_MS_MAX);
      const isMember = this.membership().member(id) !== undefined;
      if (isMember ? this.isOpen(id) : this.origin.peers[hex(id)] === PROVISIONAL)
        this.examineLater(id, Math.max(PAUSE_MS_MIN, Math.min(2 * pauseMs, PAUSE_MS_MAX), restMs));
      else this.announcedUrls.delete(id);
      this.evaluate();
    });
    this.examinations.set(id, examination);
    examination.start();
  }

  /** `isLasting`: the peer is not just starting at the same time. */
  private fail(id: MemberId, failure: Failure, isLasting: boolean): void {
    const { log } = this.ports;
    const isNew = this.failures.get(id)?.reason !== failure.reason;
    const fields = { 'remote-peer-id': hex(id), reason: failure.reason };
    this.failures.delete(id);
    if (failure.kind === 'different') {
      // A provisional peer may be the leader, through which the others are compared.
      const mayBlock = this.origin.peers[hex(id)] !== PROVISIONAL || this.hasEqualMajority();
      if (mayBlock && !this.blocked.has(id)) this.record(id, BLOCKED);
      if (isNew) log.error(DIFFERS, { ...fields, hint: DIFFERS_HINT });
    } else if (!isLasting) return;
    else if (isNew) log.warn(WAITING, { ...fields, hint: WAITING_HINT });
    this.failures.set(id, failure);
  }

  private record(id: MemberId, state: string): void {
    this.origin.peers[hex(id)] = state;
    this.failures.delete(id);
    if (state === BLOCKED) this.blocked.add(id);
    else this.blocked.delete(id);
    this.isUnsaved = true;
    if (this.running === undefined) return;
    this.save();
    this.running.onChanged();
  }

  /** Without the file, the peers would take this member for one that was not restored after a restart. */
  private save(isRetry = false): void {
    const { host, log, paths } = this.ports;
    this.saveTimer?.cancel();
    try {
      if (this.isUnsaved) writeOrigin(host.disk, paths, this.origin);
      this.isUnsaved = false;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (!isRetry)
        log.warn('failed to record the origin of the restored data', { error: error.message });
      this.saveTimer = host.timers.after(SAVE_RETRY_MS, () => this.save(true));
    }
  }

  private evaluate(): void {
    const members = this.membership().members();
    const voters = members.filter(({ isLearner }) => !isLearner);
    const differing = voters.flatMap((member) => {
      const reason = this.replaced.has(member.id) ? undefined : this.differenceOf(member.id);
      return reason === undefined ? [] : { member, reason };
    });
    if (2 * differing.length >= voters.length)
      this.refuse(minorityRefusal(this.ports.paths, differing));
    else if (this.hasEqualMajority()) this.decided();
  }

  private hasEqualMajority(): boolean {
    const { voters } = this.membership().configuration();
    return 2 * voters.filter((id) => this.isOpen(id)).length < voters.length;
  }

  private decided(refusal?: string): void {
    const done = this.onDecided;
    this.bootTimer?.cancel();
    this.onDecided = undefined;
    done?.(refusal);
  }

  /** Entries from a provisional peer were applied to other data, so a restart must not undo this. */
  private refuse(message: string): void {
    const { host, paths } = this.ports;
    if (this.running === undefined) this.decided(message);
    else if (!hasProvisional(this.origin)) this.running.onRefused(new Refusal(message));
    else this.running.onRefused(storeVerdict(host.disk, paths, message));
  }
}
