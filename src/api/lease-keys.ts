// Encodes the keys of a LeaseTimeToLive response in slices, for clients and for peers. A lease can
// have millions, so they are never all on the heap.

import {
  type Pending,
  type Progress,
  runAsJob,
  type Slice,
  tryNow,
  type Work,
} from '../mvcc/work.js';
import type { Pin } from '../mvcc/pins.js';
import type { LeaseView } from '../server/leases/lease-of-leader.js';
import {
  encodeLeaseTimeToLiveResponse,
  newLeaseTimeToLiveResponse,
} from '../wire/gen/etcdserverpb.js';
import type { MemberView } from './server-views.js';

const PART_KEYS = 256;
const PART_BYTES = 65_536;
const VISITS_PER_KEY = 2;

/** Receives the keys part by part, and returns them as the response has them. */
type Select = (keys: string[]) => string[];

/** Call it in the event that delivered `lease`. With few keys, `done` runs at once. */
export function encodeLeaseKeys(
  { host, state }: MemberView,
  lease: LeaseView,
  select: Select,
  done: (chunks: Uint8Array[]) => void,
): Pending | undefined {
  const list = new KeyList(lease.keys(), select);
  if (tryNow(list)) {
    done(list.chunks);
    return undefined;
  }
  // A compaction would free the names of the keys that are deleted meanwhile.
  let pin: Pin | undefined = state.store.pin(state.store.currentRevision);
  const release = (): void => {
    pin?.release();
    pin = undefined;
  };
  const job = runAsJob(host.jobs, 'normal', list, () => {
    release();
    done(list.chunks);
  });
  return {
    cancel: () => {
      job.cancel();
      release();
    },
  };
}

class KeyList implements Work {
  readonly chunks: Uint8Array[] = [];
  private readonly keys: Iterator<string>;
  private readonly select: Select;

  constructor(keys: Iterable<string>, select: Select) {
    this.keys = keys[Symbol.iterator]();
    this.select = select;
  }

  run(slice: Slice): Progress {
    for (let part = this.nextPart(); part.length > 0; part = this.nextPart()) {
      const response = newLeaseTimeToLiveResponse({ keys: this.select(part) });
      const chunk = encodeLeaseTimeToLiveResponse(response);
      if (chunk.length > 0) this.chunks.push(chunk);
      if (slice.isOverWith(part.length * VISITS_PER_KEY, chunk.length)) return 'again';
    }
    return 'done';
  }

  /** The keys are in memory. */
  fetch(done: () => void): void {
    done();
  }

  private nextPart(): string[] {
    const part: string[] = [];
    for (let sizeBytes = 0; part.length < PART_KEYS && sizeBytes < PART_BYTES; ) {
      const next = this.keys.next();
      if (next.done) break;
      part.push(next.value);
      sizeBytes += next.value.length;
    }
    return part;
  }
}
