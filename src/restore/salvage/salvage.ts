// Builds a snapshot from what is left of a data directory, and reports what it lacks.
//
// Like --force-new-cluster, it counts the whole WAL as committed. It also applies the entries after a
// lost one. A history with a loss would give wrong reads and watches, so it is compacted away.

import { SNAPSHOT_COPY_BYTES } from '../../base/limits.js';
import type { DiskFile } from '../../host/host.js';
import { BackupError } from '../../host/object-store.js';
import type { State } from '../../server/state/state.js';
import { readMeta } from '../../storage/bolt/meta.js';
import { encodeConfState, migrateStorage } from '../../storage/schema.js';
import type { InternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import { type Entry, newConfState } from '../../wire/gen/raftpb.js';
import type { OfflineState } from '../offline-state.js';
import { type AffectedKey, AffectedKeys, type KeyRisk } from './affected-keys.js';
import { type Authentication, settleAuthentication } from './authentication.js';
import type { Damage } from './damage.js';
import { directoryDoubts } from './directory-doubts.js';
import { type DirectorySurvey, snapFiles } from './directory-survey.js';
import { changesAccess, isConditional, operationsOf, requestOf } from './logged-requests.js';
import { applyEntries, createDatabase } from './new-database.js';
import { chooseRoot } from './root-choice.js';
import { planSalvage, type SalvagePlan } from './salvage-plan.js';
import type { Span } from './surviving-log.js';

export interface SalvageOptions {
  /** An existing file, which becomes the snapshot. */
  readonly path: string;
  readonly allowsAuthOff: boolean;
}

export interface SalvageReport {
  /** `unverified`: no loss is proven, but `doubts` says why there may be one. */
  readonly result: 'complete' | 'unverified' | 'incomplete';
  readonly revision: number;
  readonly keyCount: number;
  readonly authentication: Authentication;
  readonly source: string;
  readonly replayedEntries: number;
  readonly damage: readonly Damage[];
  readonly repairs: readonly string[];
  readonly doubts: readonly string[];
  /** `to` is infinite if the newest revisions are lost. */
  readonly missingRevisions: readonly Span[];
  readonly missingEntries: readonly Span[];
  readonly incompleteBuckets: readonly string[];
  /** Any value may be wrong. */
  readonly hasUnlocatedDamage: boolean;
  /** Keys with a mod revision up to this one may be stale, or may have been deleted. */
  readonly staleRevision: number;
  readonly keys: readonly AffectedKey[];
  readonly truncatedRisks: readonly KeyRisk[];
}

/** Throws BackupError, DamagedFile or DiskError, and then the file is not a snapshot. */
export async function salvage(
  directory: DirectorySurvey,
  options: SalvageOptions,
): Promise<SalvageReport> {
  const report = await salvageDatabase(directory, options);
  appendHash(directory, directory.host.disk.open(options.path, { mode: 'read-write' }));
  return report;
}

/** Like `salvage`, but the file gets no hash and is not synced. */
export async function salvageDatabase(
  directory: DirectorySurvey,
  options: SalvageOptions,
): Promise<SalvageReport> {
  const { host } = directory;
  const open = (): DiskFile => host.disk.open(options.path, { mode: 'read-write' });
  const received = snapFiles(directory, '.snap.db').map((path) =>
    host.disk.open(path, { mode: 'read' }),
  );
  let database: OfflineState | undefined;
  try {
    const plan = await planSalvage(directory, chooseRoot(directory, received), open);
    database = await createDatabase(host, open, plan.content, directory.progress);
    const report = await new Completion(directory, plan, database).run(options);
    await database.close();
    database = undefined;
    return report;
  } finally {
    database?.abandon();
    for (const file of received) file.close();
  }
}

/** Brings the copied database to the end of the WAL. */
class Completion {
  private readonly directory: DirectorySurvey;
  private readonly plan: SalvagePlan;
  private readonly database: OfflineState;
  private readonly keys = new AffectedKeys();
  private readonly missingEntries: readonly Span[];
  private staleRevision: number;
  private hasLoss: boolean;
  private replayedEntries = 0;
  /** The first entry that only an older etcd may have applied. */
  private rejectedIndex: number | undefined;

  constructor(directory: DirectorySurvey, plan: SalvagePlan, database: OfflineState) {
    this.directory = directory;
    this.plan = plan;
    this.database = database;
    this.missingEntries = directory.log.missing(plan.indexes);
    this.staleRevision = plan.staleRevision;
    this.hasLoss = plan.gaps.length + plan.incompleteBuckets.length > 0 || plan.hasUnlocatedDamage;
  }

  async run({ allowsAuthOff }: SalvageOptions): Promise<SalvageReport> {
    const { database, plan, keys } = this;
    const { log, paths, progress, hasLogWitness } = this.directory;
    for (const key of plan.disputedKeys) keys.add({ key }, 'disputed');
    await this.replay();
    if (this.hasLoss && database.revision === 1)
      throw new BackupError(
        `no key can be salvaged from ${paths.dataDir} and the WAL in ${paths.walDir}; check --data-dir and --wal-dir of the old member`,
      );
    const lacksEntries = this.missingEntries.some(({ to }) => to > plan.appliedIndex);
    const mayLackEntries = lacksEntries || !hasLogWitness || this.openEnd() !== undefined;
    const evidence = { plan, log, mayLackEntries };
    const authentication = settleAuthentication(database.state, evidence, allowsAuthOff);
    progress('listing affected keys');
    await keys.addNamed(database, plan, log);
    const lacksLeases = plan.incompleteBuckets.includes('lease');
    await keys.addStored(database, { staleRevision: this.staleRevision, lacksLeases });
    progress('compacting');
    if (this.hasLoss) await database.compact();
    completeSchema(database.state);
    return this.report(authentication);
  }

  private async replay(): Promise<void> {
    let { from } = this.plan.indexes;
    for (const gap of this.missingEntries) {
      await this.apply({ from, to: gap.from - 1 });
      this.staleRevision = this.database.revision;
      this.hasLoss = true;
      from = gap.to + 1;
    }
    await this.apply({ from, to: this.plan.indexes.to });
  }

  private apply(span: Span): Promise<void> {
    return applyEntries(this.database, this.entries(span), (entry) => {
      if (entry.index <= this.plan.confirmedIndex) return;
      this.rejectedIndex ??= entry.index;
      this.addWritten(requestOf(entry), 'rejected');
    });
  }

  private addWritten(request: InternalRaftRequest, risk: KeyRisk): void {
    const { puts, deletes } = operationsOf(request);
    for (const range of [...puts, ...deletes]) this.keys.add(range, risk);
  }

  private *entries(span: Span): Generator<Entry> {
    const { indexes, appliedIndex } = this.plan;
    for (const entry of this.directory.log.entries(span)) {
      const total = indexes.to - indexes.from + 1;
      this.directory.progress('replaying the WAL', entry.index - indexes.from, total);
      const request = this.hasLoss || this.rejectedIndex ? requestOf(entry) : undefined;
      if (request && entry.index <= appliedIndex && changesAccess(request)) continue;
      this.replayedEntries++;
      yield entry;
      if (request && isConditional(request)) this.addWritten(request, 'replayed');
    }
  }

  private openEnd(): string | undefined {
    const { openEnd, lastIndex } = this.directory.log;
    return openEnd ?? (lastIndex < this.plan.indexes.to ? 'the WAL ends early' : undefined);
  }

  private doubts(): string[] {
    const openEnd = this.openEnd();
    return [
      ...this.plan.doubts,
      openEnd && `${openEnd}, so writes after entry ${this.plan.indexes.to} may be lost`,
      this.directory.hasLogWitness ? undefined : 'nothing proves that the WAL has kept its end',
      ...directoryDoubts(this.directory, this.database.state),
      this.rejectedIndex &&
        `the replay rejects entry ${this.rejectedIndex}, which etcd 3.6 or older may have applied`,
    ].filter((doubt) => typeof doubt === 'string');
  }

  private report(authentication: Authentication): SalvageReport {
    const { plan, database, keys } = this;
    const doubts = this.doubts();
    const withoutLoss = doubts.length > 0 ? 'unverified' : 'complete';
    return {
      result: this.hasLoss || authentication === 'turned-off' ? 'incomplete' : withoutLoss,
      revision: database.revision,
      keyCount: database.state.store.keysCount,
      authentication,
      source: plan.source,
      replayedEntries: this.replayedEntries,
      damage: [...this.directory.damage, ...plan.wrong],
      repairs: plan.repairs,
      doubts,
      missingRevisions: plan.gaps.map(({ from, to }) => ({ from, to })),
      missingEntries: this.missingEntries,
      incompleteBuckets: plan.incompleteBuckets,
      hasUnlocatedDamage: plan.hasUnlocatedDamage,
      staleRevision: this.staleRevision,
      keys: keys.list(),
      truncatedRisks: [...keys.truncated],
    };
  }
}

/** A member writes these outside its log, and Go etcd derives the storage version from them. */
function completeSchema({ backend, membership }: State): void {
  backend.put('meta', 'confState', encodeConfState(newConfState()));
  backend.setConsistentIndex(backend.consistentIndex() + 1, Math.max(backend.consistentTerm(), 1));
  const version = membership.clusterVersion();
  if (version !== undefined) migrateStorage(backend, version, () => undefined);
}

/** Makes the database a durable snapshot file. */
function appendHash({ host, progress }: DirectorySurvey, file: DiskFile): void {
  try {
    const { pagesEnd, pageSizeBytes } = readMeta(file, 0);
    const sizeBytes = pagesEnd * pageSizeBytes;
    file.truncateNow(sizeBytes);
    const hash = host.crypto.sha256();
    const piece = new Uint8Array(SNAPSHOT_COPY_BYTES);
    for (let at = 0; at < sizeBytes; at += piece.length) {
      progress('hashing the snapshot', at, sizeBytes);
      hash.update(piece.subarray(0, file.readAt(piece, at)));
    }
    file.writeNow(hash.digest(), sizeBytes);
    file.syncNow();
  } finally {
    file.close();
  }
}
