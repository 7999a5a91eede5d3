// What happened to a key, or to all keys below a prefix: newest first, further back on request.
//
// etcd can only tell history forwards, from some revision to now. So it is read in windows that end
// where the known part begins, each four times as long as the one before: who wants the last few
// changes does not make the server read a million, and who wants all reads each about twice. Values
// are not kept; a version's value can be asked for at its revision.

import type { Gateway } from './gateway.js';
import type { KeyRange } from './key-set.js';
import { type Moment, Moments } from './moments.js';
import { type Change, watch } from './watch-socket.js';

const WINDOW_REVISIONS = 1000;
const WINDOW_GROWTH = 4;
/** Further back is read when somebody asks again: the server looks at all that lies between. */
const REVISIONS_AT_ONCE = 100_000;
/** A list that grows while somebody looks at it loses its other end. */
const MOMENTS_MAX = 1000;

type Window =
  | { readonly moments: readonly Moment[]; readonly from: number }
  | { compacted: number };

export class ChangeLog {
  /** Newest first. */
  readonly moments: Moment[] = [];
  /** The first revision that the cluster still has; known once `isComplete`. */
  begin = 1;
  isComplete = false;
  private readonly gateway: Gateway;
  private readonly range: KeyRange;
  private fresh = new Moments();
  /** Everything from here on is in `moments`. */
  knownFrom: number;
  private windowRevisions = WINDOW_REVISIONS;

  /** `before`: only what happened before this revision; the rest is added. */
  constructor(gateway: Gateway, range: KeyRange, before: number) {
    this.gateway = gateway;
    this.range = range;
    this.knownFrom = before;
  }

  /** What has happened since; `takeIn` makes moments of it, once for as many as have come. */
  add(changes: readonly Change[]): void {
    for (const change of changes) this.fresh.add(change);
  }

  takeIn(): void {
    const { fresh, moments } = this;
    const added = fresh.newestFirst();
    this.fresh = new Moments();
    // So much has come that some was let go: the list begins anew behind the gap.
    if (fresh.keptFrom > 0) moments.length = 0;
    moments.unshift(...added);
    if (moments.length > MOMENTS_MAX) moments.length = MOMENTS_MAX;
    else if (fresh.keptFrom === 0) return;
    this.knownFrom = moments.at(-1)?.revision ?? this.knownFrom;
    this.isComplete = false;
  }

  /** About so many more, unless they lie very far apart. */
  async loadOlder(momentsWanted: number, signal: AbortSignal): Promise<void> {
    const momentsMax = this.moments.length + momentsWanted;
    let readRevisions = 0;
    while (
      !this.isComplete &&
      this.moments.length < momentsMax &&
      readRevisions < REVISIONS_AT_ONCE
    ) {
      const start = Math.max(this.begin, this.knownFrom - this.windowRevisions);
      const window = await this.read(start, signal);
      if ('compacted' in window) this.begin = window.compacted;
      else {
        const windowRevisions = this.knownFrom - window.from;
        this.moments.push(...window.moments);
        // One that had too much in it was long enough.
        const isWhole = window.from === start;
        this.windowRevisions = isWhole ? this.windowRevisions * WINDOW_GROWTH : windowRevisions;
        this.knownFrom = window.from;
        readRevisions += windowRevisions;
      }
      this.isComplete = this.knownFrom <= this.begin;
    }
  }

  /** From `start` to what is known. */
  private read(start: number, signal: AbortSignal): Promise<Window> {
    const before = this.knownFrom;
    const found = new Moments();
    return new Promise((resolve, reject) => {
      const finish = (): void => {
        end();
        resolve({ moments: found.newestFirst(), from: Math.max(start, found.keptFrom) });
      };
      const options = { ...this.range, startRevision: start };
      const end = watch(this.gateway, options, {
        onChanges: (changes) => {
          const inside = changes.filter(({ revision }) => revision < before);
          for (const change of inside) found.add(change);
          if (inside.length < changes.length) finish();
        },
        onLevel: finish,
        onCompacted: (compacted) => resolve({ compacted }),
        onFailure: reject,
      });
      signal.addEventListener('abort', () => {
        end();
        reject(new DOMException('the request was canceled', 'AbortError'));
      });
    });
  }
}
