// One repair of a damaged data directory, between two boots.
//
//   lock → read the evidence → find the cluster → a donor confirms the quorum and the history →
//   the other voters' hashes agree →
//     log intact:  fetch a database → move the old one aside → put the new one in its place
//     otherwise:   write the plan to replace this member; repairing-boot.ts carries it out
//
// Nothing changes before every precondition is checked. A fetched database may be ahead of the log, as Go
// etcd's can be: the entries that it has are skipped. After a crash, the next boot finds damage again.

import { FREE_DISK_SPACE } from '../../base/reclaim-obstacles.js';
import { assert } from '../../base/assert.js';
import { hex } from '../../base/units.js';
import { requestTimeoutMs } from '../../config/member-options.js';
import { DiskError, type DiskFile } from '../../host/host.js';
import type { PeerAnswer } from '../../peer/ports.js';
import type { DamagedPart } from '../../storage/data-damage.js';
import { type DataDirPaths, probeWritable } from '../../storage/datadir.js';
import { type BootstrapPorts, replicaIsVoter } from '../boot/join.js';
import { askWhetherFit } from '../boot/other-members.js';
import { DatabaseFetch } from './database-fetch.js';
import { DonorClient, type Failed } from './donor-client.js';
import { Evidence } from './evidence.js';
import { type FoundCluster, findCluster, knownPeerUrls, type Leads } from './find-cluster.js';
import { SIZE_HEADER, WHOLE_HEADER } from './protocol.js';
import { freeQuarantine, moveAside, QUARANTINES, spaceProblem } from './quarantine.js';
import { type ReplacementPlan, writePlan } from '../examination/replacement-plan.js';
import { compareVoters } from './voter-hashes.js';

/** How long the other members get to form a quorum, as after a power loss of all of them. */
export const REPAIR_WAIT_MS = 120_000;
/** This many transfers, and as many comparisons of hashes, do not count towards that time. */
const UNTIMED_STEPS = 4;
const RETRY_MS = 250;
const REASONS_MAX = 6;

export interface RepairPorts extends BootstrapPorts {
  readonly paths: DataDirPaths;
  readonly token: string;
  readonly part: DamagedPart;
  readonly plan: ReplacementPlan | undefined;
  /** With the reason if there was no repair. */
  readonly done: (refusal: string | undefined) => void;
}

export class Repair {
  private readonly ports: RepairPorts;
  private readonly fetchedPath: string;
  private readonly reasons = new Set<string>();
  private part: DamagedPart;
  private quarantine = '';
  private deadlineUs = 0;
  private attempts = 0;
  private fetches = 0;
  private comparisons = 0;
  private hasMismatch = false;
  private hasDamagedCopy = false;
  private lock: DiskFile | undefined;
  private donor: DonorClient | undefined;
  private pending: { cancel(): void } | undefined;
  private isOver = false;

  constructor(ports: RepairPorts) {
    this.ports = ports;
    this.part = ports.part;
    // A boot removes files with this prefix.
    this.fetchedPath = `${ports.paths.snapDir}/tmp-repair`;
    this.pending = ports.host.timers.after(0, () => this.guarded(() => this.start()));
  }

  cancel(): void {
    this.isOver = true;
    this.pending?.cancel();
    this.donor?.close();
    this.unlock();
  }

  private start(): void {
    const { host, paths } = this.ports;
    const { disk } = host;
    this.quarantine = freeQuarantine(disk, paths) ?? '';
    if (disk.stat(paths.dbPath) !== undefined)
      this.lock = disk.open(paths.dbPath, { mode: 'read' });
    if (this.lock !== undefined && disk.lockNow(this.lock) === 'busy')
      this.end(`${paths.dbPath} is in use by another process`);
    else if (disk.stat(paths.memberDir) === undefined)
      this.end(`${paths.dataDir} is empty; check that its volume is mounted`);
    else if (this.quarantine === '') {
      this.end(
        `this disk has needed ${QUARANTINES.length} repairs already; replace it, or move the directories named damaged-* out of ${paths.memberDir} and --wal-dir to allow more`,
      );
    } else {
      const leads = { evidence: new Evidence(host, paths), plan: this.ports.plan };
      const next = (): void => this.guarded(() => this.begin(leads));
      if (this.part === 'log') this.pending = leads.evidence.readDatabase(next);
      else next();
    }
  }

  private begin(leads: Leads): void {
    const { host, member } = this.ports;
    this.deadlineUs = host.clock.monotonicUs() + REPAIR_WAIT_MS * 1000;
    if (knownPeerUrls(member, leads).length === 0) this.end('no other member is known');
    else if (leads.evidence.entries.length === 0 && leads.plan === undefined)
      this.end('nothing is left that shows which history this member belongs to');
    else this.attempt(leads);
  }

  private attempt(leads: Leads): void {
    const failed: Failed = (reason, isFinal) =>
      this.guarded(() => (isFinal ? this.end(reason) : this.retry(leads, reason)));
    this.pending = findCluster(this.ports, leads, (cluster) => {
      if (typeof cluster === 'string') failed(cluster);
      else this.admit(cluster, () => this.confirm(cluster, leads.evidence, failed), failed);
    });
  }

  /** A replacement must be able to join before its files move. */
  private admit({ members, own }: FoundCluster, next: () => void, failed: Failed): void {
    const { member } = this.ports;
    const others = members.filter((one) => one !== own && !one.isLearner);
    const learners = members.length - 1 - others.length;
    const asking = { ...this.ports, timeoutMs: requestTimeoutMs(member) };
    if (others.length < (own.isLearner ? 1 : 2))
      this.end('the other voters cannot form a quorum without this member');
    else if (this.part === 'database') next();
    else if (member.readReplica !== undefined && !own.isLearner) this.end(replicaIsVoter(own.id));
    else if (learners >= member.learnersMax) {
      failed(
        `its replacement must join as a learner, but --max-learners=${member.learnersMax} is reached; remove a learner, or raise the limit on all members`,
      );
    } else {
      this.pending = askWhetherFit(asking, { others, isLearner: true }, (error) =>
        error === undefined ? next() : failed(error),
      );
    }
  }

  private confirm(cluster: FoundCluster, { entries, records }: Evidence, failed: Failed): void {
    const { host, paths, token } = this.ports;
    const { donorUrls, own } = cluster;
    const ids = { clusterId: hex(cluster.clusterId), memberId: hex(own.id) };
    const url = donorUrls[this.attempts++ % donorUrls.length];
    const donor = new DonorClient(this.ports, [url], { ...ids, token });
    this.donor = donor;
    const act = (): void => {
      const wasVoter = !own.isLearner || this.ports.plan?.wasVoter === true;
      const plan = {
        ...ids,
        donorUrls,
        wasVoter,
        peerUrls: own.peerUrls,
        movesTo: this.quarantine,
      };
      if (this.part === 'database') this.fetch(donor, failed);
      else {
        writePlan(host.disk, paths, { ...plan, removal: 'pending' });
        this.end(undefined);
      }
    };
    const confirmed = (response: PeerAnswer): void => {
      if (this.part === 'database' && response.header(WHOLE_HEADER) !== 'true') {
        this.part = 'log';
        failed('the cluster version is below 3.6, so the whole member must be replaced');
        return;
      }
      const problem = this.diskProblem(Number(response.header(SIZE_HEADER)));
      if (problem === undefined) this.compare(cluster, act, failed);
      else this.end(problem);
    };
    donor.ask(
      'check',
      { entries, records, replaces: this.part === 'log' },
      (response) => this.guarded(() => confirmed(response)),
      failed,
    );
  }

  /** Throws DiskError for a directory that is not writable. */
  private diskProblem(databaseBytes: number): string | undefined {
    const { host, paths, member } = this.ports;
    const { disk } = host;
    const walBytes = 2 * member.walSegmentBytes;
    if (disk.stat(this.fetchedPath) !== undefined) disk.removeNow(this.fetchedPath);
    const hasNewWal = this.part === 'log';
    const problem = spaceProblem(disk, paths, { databaseBytes, walBytes, hasNewWal });
    if (problem !== undefined) return `${problem}; ${FREE_DISK_SPACE}`;
    for (const path of [paths.snapDir, paths.memberDir, ...(hasNewWal ? [paths.walDir] : [])])
      if (disk.stat(path)) probeWritable(disk, path);
    return undefined;
  }

  /** A mismatch is final when it repeats: without keys, Go etcd's hash depends on a running compaction. */
  private compare(
    { clusterId, members, own }: FoundCluster,
    next: () => void,
    failed: Failed,
  ): void {
    const { host, member } = this.ports;
    const others = members.filter((one) => !one.isLearner && one !== own);
    const quorum = Math.floor(others.length / 2) + 1;
    const asking = { ...this.ports, timeoutMs: requestTimeoutMs(member) };
    const startUs = host.clock.monotonicUs();
    this.pending = compareVoters(asking, { clusterId, others, quorum }, (disagreement) => {
      const isFinal = this.hasMismatch && disagreement?.isMismatch === true;
      this.hasMismatch = disagreement?.isMismatch === true;
      if (++this.comparisons <= UNTIMED_STEPS)
        this.deadlineUs += host.clock.monotonicUs() - startUs;
      if (disagreement === undefined) this.guarded(next);
      else failed(disagreement.reason, isFinal);
    });
  }

  private fetch(donor: DonorClient, failed: Failed): void {
    const { host, log, paths } = this.ports;
    const path = this.fetchedPath;
    const install = (): void => {
      assert(this.part === 'database', 'a member keeps its ID only with a complete WAL');
      // Windows cannot rename a file that is open.
      this.unlock();
      moveAside(host.disk, paths, 'database', this.quarantine);
      host.disk.renameNow(path, paths.dbPath);
      host.disk.syncDirectoryNow(paths.snapDir);
      log.warn('replaced the damaged database', {
        from: donor.endpoints[0],
        'damaged-files': `${paths.memberDir}/${this.quarantine}`,
      });
      this.end(undefined);
    };
    const succeeded = (): void => this.guarded(install);
    const startUs = host.clock.monotonicUs();
    const interrupted: Failed = (reason, isFinal) => {
      if (++this.fetches <= UNTIMED_STEPS) this.deadlineUs += host.clock.monotonicUs() - startUs;
      failed(reason, isFinal);
    };
    // One damaged copy may be an accident. A second shows a fault of the disk or the donor.
    const damaged = (reason: string): void => {
      const isFinal = this.hasDamagedCopy;
      this.hasDamagedCopy = true;
      interrupted(reason, isFinal);
    };
    const outcomes = { succeeded, failed: interrupted, damaged };
    this.pending = new DatabaseFetch({ host, log, donor, path, ...outcomes });
  }

  private retry(leads: Leads, reason: string): void {
    const { host, log } = this.ports;
    if (host.clock.monotonicUs() >= this.deadlineUs) {
      this.end([...this.reasons.add(reason)].slice(-REASONS_MAX).join('; '));
      return;
    }
    if (!this.reasons.has(reason)) log.warn('waiting to repair the data directory', { reason });
    this.reasons.add(reason);
    this.pending = host.timers.after(RETRY_MS, () => this.attempt(leads));
  }

  private unlock(): void {
    this.lock?.close();
    this.lock = undefined;
  }

  private guarded(step: () => void): void {
    try {
      if (!this.isOver) step();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.end(error.message);
    }
  }

  private end(refusal: string | undefined): void {
    this.cancel();
    this.ports.done(refusal);
  }
}
