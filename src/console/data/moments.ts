// Changes by revision, as lists show them: what one transaction did belongs together.
//
// Values are large, and only looked at for a line about what changed. So of many changes only the
// last ones are kept until then, and of a revision that changed thousands of keys only the first.

import { gistOf } from './gist.js';
import { type FieldManager, readKubernetes } from '../../format/kubernetes-text.js';
import { isRenewal } from './renewals.js';
import type { Change } from './watch-socket.js';

export interface ChangeRow {
  readonly kind: Change['kind'];
  readonly key: string;
  readonly revision: number;
  /** 0: it was deleted. */
  readonly version: number;
  /** What changed, in a line. */
  readonly gist: string;
  /** The author of a change to a Kubernetes object, if the change itself records one. */
  readonly writer: FieldManager | undefined;
  readonly isRenewal: boolean;
}

/** What a revision changed, all at once. */
export interface Moment {
  readonly revision: number;
  /** The first ones. */
  readonly rows: readonly ChangeRow[];
  readonly count: number;
  /** The revision was read only in part, so `count` is a lower bound. */
  readonly isPartial?: boolean;
}

interface Gathered {
  readonly revision: number;
  readonly changes: Change[];
  count: number;
  sizeBytes: number;
}

const MOMENTS_MAX = 500;
const VALUES_BYTES_MAX = 33_554_432;
const ROWS_MAX = 20;

/** Gathers changes in the order in which they come. */
export class Moments {
  /** What was before this revision was let go; 0: nothing was. */
  keptFrom = 0;
  private gathered: Gathered[] = [];
  private sizeBytes = 0;

  add(change: Change): void {
    const { revision, current, previous } = change;
    let moment = this.gathered.at(-1);
    if (moment?.revision !== revision) {
      moment = { revision, changes: [], count: 0, sizeBytes: 0 };
      this.gathered.push(moment);
    }
    moment.count += 1;
    if (moment.changes.length === ROWS_MAX) return;
    const sizeBytes = (current?.value.length ?? 0) + (previous?.value.length ?? 0);
    moment.changes.push(change);
    moment.sizeBytes += sizeBytes;
    this.sizeBytes += sizeBytes;
    this.letGo();
  }

  /** Half of them at a time, so that each is moved once or twice. */
  private letGo(): void {
    const { gathered } = this;
    if (gathered.length < 2 * MOMENTS_MAX && this.sizeBytes <= VALUES_BYTES_MAX) return;
    while (gathered.length > MOMENTS_MAX || this.sizeBytes > VALUES_BYTES_MAX / 2) {
      if (gathered.length === 1) break;
      this.sizeBytes -= gathered.shift()?.sizeBytes ?? 0;
    }
    this.keptFrom = gathered[0]?.revision ?? 0;
  }

  newestFirst(): Moment[] {
    return this.gathered.toReversed().map(({ revision, changes, count }) => {
      return { revision, count, rows: changes.map(rowOf) };
    });
  }
}

export function rowOf(change: Change): ChangeRow {
  const { kind, key, revision, current } = change;
  const writer = writerOf(change);
  const version = current?.version ?? 0;
  const gist = gistOf(change);
  return { kind, key, revision, version, gist, writer, isRenewal: isRenewal(change) };
}

/** The one manager to which this change gave a new time. Scaling or removing a field gives none. */
function writerOf({ current, previous }: Change): FieldManager | undefined {
  if (current === undefined) return undefined;
  const before = current.version === 1 ? [] : previous && readKubernetes(previous.value)?.managers;
  if (before === undefined) return undefined;
  const known = new Set(before.map(({ name, time }) => `${time} ${name}`));
  const updated = readKubernetes(current.value)?.managers.filter(
    ({ name, time }) => time !== '' && !known.has(`${time} ${name}`),
  );
  return updated?.length === 1 ? updated[0] : undefined;
}
