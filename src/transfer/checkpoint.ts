// The state that `migrate` stores at the destination, in the same transactions as the data.
//
//   KEY               the position, as JSON
//   KEY/runs/A-B      destination revisions A to B were written by the migration
//
// Every transaction compares the position's mod revision, so a retry, a delayed request or a second
// process cannot apply anything twice or out of order. The runs identify the migration's keys by
// their revisions, without a marker per key. A run ends only when another client writes.

import { bytesEqual, EMPTY_BYTES, fromUtf8, utf8 } from '../base/bytes.js';
import {
  CompareTarget,
  newCompare,
  newRangeRequest,
  newRequestOp,
  type RequestOp,
  type TxnResponse,
} from '../wire/gen/etcdserverpb.js';
import { prefixRange } from '../client/calls/keys.js';
import { hasReason } from '../client/calls/etcd-error.js';
import type { Change } from './batch-writer.js';
import { guardWrites } from './guarded-writes.js';
import { scanKeys } from './key-scan.js';
import type { Position } from './position.js';
import { isRaftMark } from './raft-mark.js';
import type { Remote } from './remote.js';
import { Collision, quoteKey, TransferError } from './transfer-error.js';
import { areWitnesses } from './witnesses.js';

export type Run = readonly [first: number, last: number];

export const STATE_PREFIX = '__etcd-ts/migrate/';
const VERSION = 1;
const PEEK_TIMEOUT_MS = 5000;
const NO_EVIDENCE = {
  target: undefined,
  keys: undefined,
  newest: undefined,
  versionMax: undefined,
};

export class Superseded extends TransferError {
  constructor(key: string) {
    super(
      `the position in ${quoteKey(key)} has changed: another migrate has taken over, or the destination was restored or cleared`,
    );
  }
}

/** `runs` must be sorted. */
export function runOf(runs: readonly Run[], revision: number): Run | undefined {
  let [low, high] = [0, runs.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (runs[middle][1] < revision) low = middle + 1;
    else high = middle;
  }
  return low < runs.length && runs[low][0] <= revision ? runs[low] : undefined;
}

export class Checkpoint {
  /** The number of run keys. */
  storedRunCount = 0;
  /** The destination's revision at the last `load`. */
  loadedAt = 0;
  /** The revision of the last transaction. */
  modRevision = 0;
  private readonly destination: Remote;
  private readonly key: string;
  /** The revisions that this process has written since `load` or `forgetBefore`. */
  private recentRuns: [number, number][] = [];
  /** The run before `modRevision`: a transaction cannot know its own revision. */
  private run: Run = [0, 0];

  constructor(destination: Remote, key: string) {
    this.destination = destination;
    this.key = key;
  }

  contains(key: string): boolean {
    if (!key.startsWith(this.key)) return false;
    return key === this.key || key.startsWith('/runs/', this.key.length);
  }

  keyOf(run: Run): string {
    return `${this.key}/runs/${run.join('-')}`;
  }

  async load(): Promise<Position | undefined> {
    const {
      kvs: [kv],
      header,
    } = await this.destination.range({ key: this.key });
    this.loadedAt = header.revision;
    this.recentRuns = [];
    const stored = kv && this.parse(kv.value);
    this.modRevision = kv?.modRevision ?? 0;
    this.run = stored?.run ?? [0, 0];
    await this.storedRuns();
    return stored;
  }

  /** Reads the position after a failure, without retries and without loading it. */
  async peek(): Promise<Position | undefined> {
    const { kv } = this.destination.client.rpc;
    const { kvs } = await kv.range({ key: this.key }, { timeoutMs: PEEK_TIMEOUT_MS });
    return kvs[0] && this.parse(kvs[0].value);
  }

  /** Detects a takeover or a restored destination. Returns the destination's revision. */
  async checkCurrent(): Promise<number> {
    const { kvs, header } = await this.destination.range({ key: this.key, keysOnly: true });
    if (kvs[0]?.modRevision !== this.modRevision) throw new Superseded(this.key);
    return header.revision;
  }

  /** Whether this process has written each of these recent revisions. */
  wrote([first, last]: Run): boolean {
    return (runOf(this.recentRuns, first)?.[1] ?? 0) >= last;
  }

  forgetBefore(revision: number): void {
    while (this.recentRuns.length > 0 && this.recentRuns[0][1] < revision) this.recentRuns.shift();
  }

  async storedRuns(revision = 0): Promise<Run[]> {
    const runs: Run[] = [];
    for await (const { key } of scanKeys(this.destination.range, {
      ...prefixRange(`${this.key}/runs/`),
      revision,
    })) {
      const match = /\/(\d+)-(\d+)$/.exec(key);
      if (match !== null) runs.push([Number(match[1]), Number(match[2])]);
    }
    this.storedRunCount = runs.length;
    return runs.sort((a, b) => a[0] - b[0]);
  }

  async allRuns(revision: number): Promise<Run[]> {
    const runs: Run[] = [
      ...(await this.storedRuns(revision)),
      this.run,
      [this.modRevision, this.modRevision],
    ];
    return runs.filter(([, last]) => last > 0);
  }

  /** Writes `position` exactly once, together with `changes`. */
  async commit(
    position: Position,
    pack: (changes: readonly Change[]) => RequestOp[],
    changes: readonly Change[] = [],
  ): Promise<void> {
    const { key, modRevision } = this;
    const continues = modRevision === this.run[1] + 1;
    const run: Run = [continues ? this.run[0] : modRevision, modRevision];
    const value = utf8(
      JSON.stringify({ version: VERSION, ...position, evidenceBy: position.writer, run }),
    );
    const ended =
      continues || this.run[1] === 0 ? [] : [{ key: this.keyOf(this.run), value: EMPTY_BYTES }];
    const operations = pack([...changes, ...ended, { key, value }]);
    const { succeeded, header, responses } = await this.send(operations, changes);
    const found = responses[0]?.responseRange?.kvs[0];
    if (!succeeded && !bytesEqual(found?.value ?? EMPTY_BYTES, value)) {
      throw found?.modRevision === modRevision ? new Collision() : new Superseded(key);
    }
    this.modRevision = found?.modRevision ?? header?.revision ?? 0;
    this.run = run;
    const last = this.recentRuns.at(-1);
    if (last?.[1] === this.modRevision - 1) last[1]++;
    else this.recentRuns.push([this.modRevision, this.modRevision]);
    this.storedRunCount += ended.length;
  }

  private async send(operations: RequestOp[], changes: readonly Change[]): Promise<TxnResponse> {
    const { key, modRevision } = this;
    const { compare, success } = guardWrites(operations, changes, `${key}/absent/`);
    try {
      return await this.destination.txn({
        compare: [newCompare({ key, target: CompareTarget.mod, modRevision }), ...compare],
        success,
        failure: [newRequestOp({ requestRange: newRangeRequest({ key }) })],
      });
    } catch (error) {
      throw hasReason(error, 'keyNotFound') ? new Collision() : error;
    }
  }

  private parse(value: Uint8Array): Position & { run: Run } {
    try {
      const stored = JSON.parse(fromUtf8(value));
      const { revision, run, target = 0, keys = 0, versionMax = 0, newest = [], raft } = stored;
      const isValid =
        [revision, run[0], run[1], target, keys, versionMax].every(Number.isSafeInteger) &&
        [stored.source, stored.prefix, stored.destinationPrefix].every(
          (text) => typeof text === 'string',
        ) &&
        typeof stored.copying === 'boolean' &&
        /^[0-7]?[0-9a-f]{1,15}$/.test(stored.anchor ?? '0') &&
        areWitnesses(newest) &&
        (raft === undefined || isRaftMark(raft));
      // Release 0.2.0 replaces `writer`, and keeps the fields that it does not know without updating them.
      const outdated = stored.evidenceBy === stored.writer ? {} : NO_EVIDENCE;
      if (stored.version === VERSION && isValid) return { ...stored, ...outdated };
    } catch {
      // Reported below, like any other foreign value.
    }
    throw new TransferError(
      `the destination key ${quoteKey(this.key)} does not hold a migrate position of version ${VERSION}; choose another --state-key`,
    );
  }
}
