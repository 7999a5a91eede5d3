// What really happened to the clusters that share a simulated archive, and the checks against it.
//
// It takes nothing from the archive's markers or timestamps. It knows which cluster wrote each object,
// and the real time.

import { fromUtf8 } from '../../base/bytes.js';
import { parseSegments, parseTimelines } from '../../storage/archive/names.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import { violation } from '../violation.js';

/** An object can be damaged between its check and the deletions that rely on it. */
const DAMAGE_RACE_MS = 3000;

export interface TrueState {
  readonly revision: number;
  readonly values: ReadonlyMap<string, string>;
  /** The write took effect between these times. */
  readonly sentMs: number;
  readonly acknowledgedMs: number;
}

/** The life of one cluster, from its bootstrap or restore. */
export interface Life {
  readonly name: string;
  /** In the order of their revisions. */
  readonly states: TrueState[];
  readonly timelineIds: Set<string>;
  readonly retentionMs: number;
  isReleased: boolean;
}

interface Upload {
  readonly life: Life;
  readonly index: number;
  readonly isBase: boolean;
  readonly startedMs: number;
  damagedMs: number;
}

export class ArchiveChecker {
  private readonly uploads = new Map<string, Upload>();
  private readonly objects: ReadonlyMap<string, Uint8Array>;

  constructor(objects: ReadonlyMap<string, Uint8Array>) {
    this.objects = objects;
  }

  onCreate(name: string, life: Life, nowMs: number, hasDamagedDatabase: boolean): void {
    const stored = [{ name, sizeBytes: 0 }];
    const timelines = parseTimelines(stored);
    const timeline = Array.isArray(timelines) ? timelines.at(0) : undefined;
    if (timeline?.start !== undefined) life.timelineIds.add(timeline.id);
    const object = timeline?.bases.at(0) ?? parseSegments(stored).at(0);
    if (object === undefined) return;
    if (!life.timelineIds.has(name.split('/')[1]))
      violation(`${life.name} extends the timeline of another cluster with ${name}`);
    const upload = { life, index: object.index, isBase: timeline !== undefined };
    const damagedMs = hasDamagedDatabase ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
    this.uploads.set(name, { ...upload, startedMs: nowMs, damagedMs });
  }

  onDamage(name: string, nowMs: number): void {
    const upload = this.uploads.get(name);
    if (upload !== undefined) upload.damagedMs = Math.min(upload.damagedMs, nowMs);
  }

  /** An object may go only if an intact base from before the retention period follows it. */
  onRemoved(names: readonly string[], remover: Life, nowMs: number): void {
    const anchors = [...this.uploads].filter(
      ([name, { life, isBase, startedMs, damagedMs }]) =>
        life === remover &&
        isBase &&
        startedMs <= nowMs - remover.retentionMs &&
        (damagedMs < nowMs ? nowMs - damagedMs < DAMAGE_RACE_MS : this.objects.has(name)),
    );
    const anchorIndex = Math.max(-1, ...anchors.map(([, { index }]) => index));
    for (const name of names) {
      const upload = this.uploads.get(name);
      if (upload === undefined || upload.life.isReleased) continue;
      if (upload.life !== remover)
        violation(`retention of ${remover.name} removed ${name}, which is of ${upload.life.name}`);
      if (upload.index > anchorIndex) violation(`retention removed a needed point: ${name}`);
    }
  }

  /** The age of the oldest base of a cluster that is still stored. */
  oldestBaseMs(life: Life, nowMs: number): number {
    const bases = [...this.uploads].filter(
      ([name, upload]) => upload.life === life && upload.isBase && this.objects.has(name),
    );
    return Math.max(0, ...bases.map(([, { startedMs }]) => nowMs - startedMs));
  }
}

export function checkState(
  restored: { readonly revision: number; readonly kvs: readonly KeyValue[] },
  expected: TrueState | undefined,
  request: string,
): void {
  const { revision, kvs } = restored;
  const isEqual =
    revision === expected?.revision &&
    kvs.length === expected.values.size &&
    kvs.every(({ key, value }) => expected.values.get(key) === fromUtf8(value));
  if (!isEqual) {
    violation(
      `the restore of ${request} gave another state: revision ${revision} for ${expected?.revision}`,
    );
  }
}
