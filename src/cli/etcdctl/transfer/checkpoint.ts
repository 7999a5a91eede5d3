// The state that `migrate` stores at the destination, in the same transactions as the data.
//
//   KEY               the position, as JSON
//   KEY/runs/A-B      destination revisions A to B were written by the migration
//
// Every transaction compares the position's mod revision, so a retry, a delayed request or a second
// process cannot apply anything twice or out of order. The runs identify the migration's keys by
// their revisions, without a marker per key. A run ends only when another client writes.

import { bytesEqual, EMPTY_BYTES, fromUtf8, utf8 } from '../../../base/bytes.js';
import {
  CompareTarget,
  newCompare,
  newRangeRequest,
  newRequestOp,
  type RequestOp,
} from '../../../wire/gen/etcdserverpb.js';
import { ExitCode, Failure } from '../../command/failure.js';
import { quote } from '../../command/go-text.js';
import { prefixRange } from '../key-range.js';
import type { Change } from './batch-writer.js';
import { scanKeys } from './key-scan.js';
import type { Remote } from './remote.js';

export type Run = readonly [first: number, last: number];

export interface Position {
  /** The source's cluster ID in hexadecimal, and the two prefixes. */
  readonly source: string;
  readonly prefix: string;
  readonly destinationPrefix: string;
  /** The last source revision that was written completely. */
  readonly revision: number;
  /** A copy has started and not finished, so the destination matches no source revision. */
  readonly copying: boolean;
  /** A source key and the CRC-32C of its value at a revision, to detect a replaced history. */
  readonly witness?: { key: string; revision: number; crc: number } | undefined;
  /** Identifies the process. */
  readonly writer: string;
}

const VERSION = 1;

export class Superseded extends Failure {}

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
  private readonly destination: Remote;
  private readonly key: string;
  private modRevision = 0;
  /** The run before `modRevision`: a transaction cannot know its own revision. */
  private run: Run = [0, 0];

  constructor(destination: Remote, key: string) {
    this.destination = destination;
    this.key = key;
  }

  contains(key: string): boolean {
    return key === this.key || key.startsWith(`${this.key}/runs/`);
  }

  keyOf(run: Run): string {
    return `${this.key}/runs/${run.join('-')}`;
  }

  async load(): Promise<Position | undefined> {
    const [kv] = (await this.destination.range({ key: this.key })).kvs;
    const stored = kv && this.parse(kv.value);
    this.modRevision = kv?.modRevision ?? 0;
    this.run = stored?.run ?? [0, 0];
    await this.storedRuns();
    return stored;
  }

  async storedRuns(): Promise<Run[]> {
    const runs: Run[] = [];
    for await (const { key } of scanKeys(
      this.destination.range,
      prefixRange(`${this.key}/runs/`),
    )) {
      const match = /\/(\d+)-(\d+)$/.exec(key);
      if (match !== null) runs.push([Number(match[1]), Number(match[2])]);
    }
    this.storedRunCount = runs.length;
    return runs.sort((a, b) => a[0] - b[0]);
  }

  async allRuns(): Promise<Run[]> {
    const runs: Run[] = [
      ...(await this.storedRuns()),
      this.run,
      [this.modRevision, this.modRevision],
    ];
    return runs.filter(([, last]) => last > 0);
  }

  /** Writes `position` exactly once, with the operations that `pack` makes of the state changes. */
  async commit(position: Position, pack: (state: readonly Change[]) => RequestOp[]): Promise<void> {
    const { key, modRevision } = this;
    const continues = modRevision === this.run[1] + 1;
    const run: Run = [continues ? this.run[0] : modRevision, modRevision];
    const value = utf8(JSON.stringify({ version: VERSION, ...position, run }));
    const ended =
      continues || this.run[1] === 0 ? [] : [{ key: this.keyOf(this.run), value: EMPTY_BYTES }];
    const { succeeded, header, responses } = await this.destination.txn({
      compare: [newCompare({ key, target: CompareTarget.mod, modRevision })],
      success: pack([...ended, { key, value }]),
      failure: [newRequestOp({ requestRange: newRangeRequest({ key }) })],
    });
    const found = responses[0]?.responseRange?.kvs[0];
    if (!succeeded && !bytesEqual(found?.value ?? EMPTY_BYTES, value)) {
      throw new Superseded(
        ExitCode.error,
        `the position in ${quote(key)} has changed: another migrate has taken over, or the destination was restored or cleared`,
      );
    }
    this.modRevision = found?.modRevision ?? header?.revision ?? 0;
    this.run = run;
    this.storedRunCount += ended.length;
  }

  private parse(value: Uint8Array): Position & { run: Run } {
    try {
      const stored = JSON.parse(fromUtf8(value));
      const numbers = [stored.revision, stored.run[0], stored.run[1]];
      if (stored.version === VERSION && numbers.every(Number.isSafeInteger)) return stored;
    } catch {
      // Reported below, like any other foreign value.
    }
    throw new Failure(
      ExitCode.error,
      `the destination key ${quote(this.key)} does not hold a migrate position of version ${VERSION}; choose another --state-key`,
    );
  }
}
