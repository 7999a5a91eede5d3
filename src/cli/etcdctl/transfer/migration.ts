// A mirror that resumes from a stored position, and resynchronizes by comparing both clusters when
// the source has compacted the changes that it needs.

import { bytesEqual, fromLatin1, fromUtf8 } from '../../../base/bytes.js';
import { crc32c } from '../../../base/crc32c.js';
import { Code } from '../../../base/errors.js';
import { EtcdError } from '../../../client/client.js';
import type { KeyValue } from '../../../wire/gen/mvccpb.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import { quoteBytes } from '../../command/go-text.js';
import { prefixRange } from '../key-range.js';
import type { Change, ChangeSet, Commit } from './batch-writer.js';
import { Checkpoint, type Position, runOf, Superseded } from './checkpoint.js';
import { scanKeys } from './key-scan.js';
import { Mirror, type MirrorOptions } from './mirror.js';
import { hasReason } from './remote.js';

export interface MigrationOptions extends MirrorOptions {
  /** Empty: derived from the prefixes. */
  readonly stateKey: string;
  /** Unique to this process. */
  readonly writer: string;
  readonly deletesExtra: boolean;
  readonly resyncs: boolean;
  report(message: string): void;
}

const STATE_PREFIX = '__etcd-ts/migrate/';
const WITNESS_KEY_BYTES_MAX = 512;
const PRUNE_AT_RUNS_MIN = 256;

function replacedSource(evidence: string): Failure {
  return new Failure(
    ExitCode.error,
    `the source does not continue the stored position (${evidence}); ` +
      'use --resync to make the destination match it, or another --state-key for a second source',
  );
}

export class Migration {
  readonly mirror: Mirror;
  phase: 'connecting' | 'copying' | 'verifying' | 'following' = 'connecting';
  /** Of the current or last comparison: source keys, and destination keys of other clients. */
  counts = { total: 0, compared: 0, leased: 0, extra: 0 };
  private readonly options: MigrationOptions;
  private readonly stateKey: string;
  private readonly checkpoint: Checkpoint;
  private position: Position;
  private pruneAtRuns = PRUNE_AT_RUNS_MIN;

  constructor(options: MigrationOptions) {
    const { prefix, destinationPrefix, writer } = options;
    this.options = options;
    this.stateKey =
      options.stateKey ||
      STATE_PREFIX + [prefix, destinationPrefix].map(encodeURIComponent).join(':');
    this.checkpoint = new Checkpoint(options.destination, this.stateKey);
    this.position = { source: '', prefix, destinationPrefix, revision: 0, copying: true, writer };
    this.mirror = new Mirror(options, {
      commit: (set, pack) => this.commit(set, pack),
      mergesRevisions: true,
      isExcluded: (key) => this.isState(key),
    });
  }

  /** Copies and verifies the source's current revision. */
  async once(): Promise<void> {
    await this.claim();
    await this.acrossCompactions(async () => {
      await this.synchronize();
      await this.verify();
    });
  }

  /** Ends only with an error. */
  async run(): Promise<void> {
    await this.claim();
    await this.acrossCompactions(async () => {
      if (this.position.copying) await this.synchronize();
      else this.options.report(`resuming after source revision ${this.position.revision}`);
      this.phase = 'following';
      await this.mirror.follow(this.position.revision);
    });
  }

  private async acrossCompactions(work: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (
          error instanceof EtcdError &&
          error.code === Code.dataLoss &&
          error.reason === undefined
        ) {
          throw replacedSource('it was restored from a backup or replaced');
        }
        if (!hasReason(error, 'compacted')) throw error;
        this.options.report('the required revision has been compacted; resynchronizing');
        await this.mirror.writer.flush();
        this.position = { ...this.position, copying: true };
      }
    }
  }

  /** Rewrites the position, which fences every earlier process. */
  private async claim(): Promise<void> {
    const { resyncs, deletesExtra, writer } = this.options;
    for (;;) {
      const stored = await this.checkpoint.load();
      const head = await this.mirror.sourceHead();
      this.position = { ...this.position, source: head.clusterId.toString(16) };
      if (stored !== undefined && !resyncs) {
        await this.checkSource(stored, head.revision);
        this.position = { ...stored, writer, copying: stored.copying || deletesExtra };
      }
      try {
        await this.savePosition();
        return await this.rejectLoop();
      } catch (error) {
        if (!(error instanceof Superseded)) throw error;
      }
    }
  }

  private async checkSource(stored: Position, revision: number): Promise<void> {
    const { source, prefix, destinationPrefix } = this.position;
    if (stored.source !== source)
      throw replacedSource(`its cluster ID is ${source}, not ${stored.source}`);
    if (stored.prefix !== prefix || stored.destinationPrefix !== destinationPrefix) {
      throw replacedSource('the prefixes have changed');
    }
    if (stored.revision > revision)
      throw replacedSource(`its revision went back from ${stored.revision} to ${revision}`);
    if (stored.witness === undefined) return;
    const { crc, ...request } = stored.witness;
    try {
      const [kv] = (await this.options.source.range(request)).kvs;
      if (kv === undefined || crc32c(0, kv.value) !== crc) {
        throw replacedSource(`its revision ${request.revision} holds different data`);
      }
    } catch (error) {
      if (!hasReason(error, 'compacted')) throw error;
    }
  }

  /** Separate clusters can share an ID, so this looks for the new position at the source. */
  private async rejectLoop(): Promise<void> {
    const { source, prefix, destinationPrefix, writer } = this.options;
    if (!prefix.startsWith(destinationPrefix) && !destinationPrefix.startsWith(prefix)) return;
    try {
      const [kv] = (await source.range({ key: this.stateKey })).kvs;
      if (kv !== undefined && fromUtf8(kv.value).includes(writer)) {
        throw badArguments(
          'the source and the destination are the same cluster, and the prefixes overlap',
        );
      }
    } catch (error) {
      if (!hasReason(error, 'permissionDenied')) throw error;
    }
  }

  private async savePosition(): Promise<void> {
    await this.mirror.writer.add({ changes: [] });
    await this.mirror.writer.flush();
  }

  private async synchronize(): Promise<void> {
    const { source, prefix, report, warn } = this.options;
    const { writer } = this.mirror;
    const { header, count } = await source.range({ ...prefixRange(prefix), countOnly: true });
    const revision = header?.revision ?? 0;
    this.phase = 'copying';
    this.counts.total = count;
    this.position = { ...this.position, copying: true };
    let last: Change[] = [];
    const changes = { written: 0, deleted: 0 };
    for await (const change of this.differences(revision)) {
      if (count === 0) this.rejectEmptySource();
      await writer.add({ changes: [change] });
      changes[change.value === undefined ? 'deleted' : 'written']++;
      if (change.value !== undefined) last = [change];
    }
    await writer.flush();
    this.position = { ...this.advanced({ changes: last, revision }), copying: false };
    await this.savePosition();
    const { compared, extra, leased } = this.counts;
    report(
      `synchronized ${compared} keys at source revision ${revision} (${changes.written} written, ${changes.deleted} deleted)`,
    );
    if (extra > 0)
      warn(
        `kept ${extra} destination keys that migrate did not write; --delete-extra deletes them`,
      );
    if (leased > 0)
      warn(
        `${leased} keys have a lease at the source; their copies expire only while migrate runs`,
      );
  }

  /** On a first copy, an empty source is more likely a mistyped prefix or endpoint. */
  private rejectEmptySource(): void {
    const { prefix, deletesExtra } = this.options;
    if (!deletesExtra || this.position.revision !== 0) return;
    throw badArguments(
      `the source has no keys under ${quoteBytes(fromLatin1(prefix))}, so --delete-extra would ` +
        'empty the destination prefix; check --prefix and --endpoints, or use "etcdctl del --prefix"',
    );
  }

  private async verify(): Promise<void> {
    const { revision } = this.position;
    this.phase = 'verifying';
    const { value: difference } = await this.differences(revision).next();
    if (difference !== undefined) {
      const key = quoteBytes(fromLatin1(difference.key));
      throw new Failure(
        ExitCode.error,
        `verification failed: another client has changed ${key} at the destination`,
      );
    }
    this.options.report(`verified ${this.counts.compared} keys at source revision ${revision}`);
  }

  /** Merges the sorted keys of both clusters. Equal keys of other clients are rewritten to own them. */
  private async *differences(revision: number): AsyncGenerator<Change, undefined> {
    const counts = { ...this.counts, compared: 0, leased: 0, extra: 0 };
    this.counts = counts;
    const runs = await this.checkpoint.allRuns();
    const isOwn = (kv: KeyValue): boolean =>
      (runOf(runs, kv.modRevision) ?? runOf(runs, kv.createRevision)) !== undefined;
    const originals = this.mirror.sourceKeys(revision);
    const copies = this.destinationKeys(false);
    let copy = (await copies.next()).value;
    for (;;) {
      const original = (await originals.next()).value;
      while (copy !== undefined && (original === undefined || copy.key < original.key)) {
        if (this.options.deletesExtra || isOwn(copy)) yield { key: copy.key, value: undefined };
        else counts.extra++;
        copy = (await copies.next()).value;
      }
      if (original === undefined) return;
      const { key, value, lease } = original;
      counts.compared++;
      if (lease !== 0n) counts.leased++;
      if (copy?.key !== key || !isOwn(copy) || copy.lease !== 0n || !bytesEqual(copy.value, value))
        yield { key, value };
      if (copy?.key === key) copy = (await copies.next()).value;
    }
  }

  /** Reads each page at the latest revision, so that a compaction at the destination is harmless. */
  private async *destinationKeys(keysOnly: boolean): AsyncGenerator<KeyValue, undefined> {
    const { destination, destinationPrefix } = this.options;
    const keys = scanKeys(
      (page) => destination.range({ ...page, keysOnly, revision: 0 }),
      prefixRange(destinationPrefix),
    );
    for await (const kv of keys) if (!this.isState(kv.key)) yield kv;
  }

  private isState(key: string): boolean {
    return key.startsWith(STATE_PREFIX) || this.checkpoint.contains(key);
  }

  private advanced({ changes, revision }: ChangeSet): Position {
    if (revision === undefined) return this.position;
    const { prefix, destinationPrefix } = this.options;
    const put = changes.findLast(
      ({ key, value }) => value !== undefined && key.length <= WITNESS_KEY_BYTES_MAX,
    );
    if (put?.value === undefined) return { ...this.position, revision };
    const key = prefix + put.key.slice(destinationPrefix.length);
    return { ...this.position, revision, witness: { key, revision, crc: crc32c(0, put.value) } };
  }

  private async commit(...[set, pack]: Parameters<Commit>): Promise<void> {
    if (this.checkpoint.storedRunCount >= this.pruneAtRuns) await this.pruneRuns();
    const position = this.advanced(set);
    await this.checkpoint.commit(position, (state) => pack([...set.changes, ...state]));
    this.position = position;
  }

  /** Deletes runs that no key refers to. The threshold grows with the keys, which amortizes the scan. */
  private async pruneRuns(): Promise<void> {
    const { checkpoint, mirror } = this;
    this.pruneAtRuns = Number.POSITIVE_INFINITY;
    const runs = await checkpoint.storedRuns();
    const used = new Set<unknown>();
    let keys = 0;
    for await (const kv of this.destinationKeys(true)) {
      used.add(runOf(runs, kv.modRevision)).add(runOf(runs, kv.createRevision));
      keys++;
    }
    for (const run of runs) {
      if (used.has(run)) continue;
      await mirror.writer.add({ changes: [{ key: checkpoint.keyOf(run), value: undefined }] });
      checkpoint.storedRunCount--;
    }
    await mirror.writer.flush();
    this.pruneAtRuns = checkpoint.storedRunCount + Math.max(PRUNE_AT_RUNS_MIN, keys / 8);
  }
}
