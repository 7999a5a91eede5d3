// A streamed range in any other order than that of keys. etcd 3.7 refuses these; we give what Range
// gives, cut into messages.
//
// The rows are found and sorted once: record numbers, 4 bytes a key (sorted by value: the records,
// as Range holds them too). Then each message reads its own rows. As with a stream in key order
// nothing is pinned between two messages: records that are live at the revision keep their numbers
// until a compaction passes it, and that ends the stream with `compacted`.

import { assert } from '../base/assert.js';
import { Code, type EtcdError, etcdError } from '../base/errors.js';
import { MessageKeys, type RangeMessages, type RangeStreamMessage } from './range-stream.js';
import type { RangeWork } from './range.js';
import type { Pending } from './work.js';

const TOO_LARGE = etcdError(
  Code.resourceExhausted,
  'etcdserver: the values to sort do not fit in the memory limit; read the range in key order',
);

export class SortedRangeStream implements RangeMessages {
  private readonly work: RangeWork;
  private readonly run: SortedRangeStreamPorts;
  private readonly keys: MessageKeys;
  private isOver = false;

  constructor(ports: SortedRangeStreamPorts, work: RangeWork, requestBytesMax: number) {
    this.run = ports;
    this.work = work;
    this.keys = new MessageKeys(requestBytesMax);
  }

  next(done: (answer: RangeStreamMessage | EtcdError) => void): Pending | undefined {
    assert(!this.isOver, 'a stream ends with its last message');
    const refusal = this.run.refusal();
    if (refusal !== undefined) {
      this.isOver = true;
      done(refusal);
      return undefined;
    }
    this.work.openPage(this.keys.limit);
    return this.run.read(this.work, () => {
      if (this.work.isDiscarded) {
        this.isOver = true;
        return done(TOO_LARGE);
      }
      const result = this.work.result();
      this.isOver = !this.work.hasMore;
      this.keys.adapt(result);
      if (this.isOver) done({ result, last: true });
      else done({ result: { ...result, count: 0, more: false }, last: false });
    });
  }
}

export interface SortedRangeStreamPorts {
  /** Why the revision of the stream can't be read now. */
  refusal(): EtcdError | undefined;
  /** Runs the work with the revision pinned. */
  read(work: RangeWork, done: () => void): Pending | undefined;
}
