// The writes of clients that wait for the proposal window, by tenant, connection and size class.
//
// A burst therefore delays mostly its own tenant, and there its own connection. The queue has no bound
// of its own: the RPC layer charges each waiting call to its request budget.

import type { EtcdError } from '../../base/errors.js';
import { type Condition, FairQueue, sizeClassOf } from '../../base/queues/fair-queue.js';
import { CALL_OVERHEAD_BYTES } from '../../base/limits.js';
import type { CallShare } from '../../rpc/share.js';

export interface WriteCaller {
  /** Identifies the client's connection. The member's own proposals have none. */
  readonly source?: object | undefined;
  /** Of its tenant. */
  readonly share?: Pick<CallShare, 'proposals'> | undefined;
  /** Replaces the size class, for a write that need not follow the others of its connection. */
  readonly line?: string;
  isAbandoned?(): boolean;
}

export interface QueuedWrite {
  readonly caller: WriteCaller | undefined;
  readonly sizeBytes: number;
  /** From this time on, it no longer waits for an allowance. */
  dueUs: number;
}

export interface WriteQueuePorts<Write> {
  readonly mayPass: Condition<Write>;
  /** The reason why a write must not be proposed any more. */
  readonly failureOf: (write: Write) => EtcdError | undefined;
  readonly fail: (write: Write, error: EtcdError) => void;
  /** A failed write behind a live one keeps its memory until this much more has been added. */
  readonly sweepBytes: number;
}

export class WriteQueue<Write extends QueuedWrite> {
  private readonly ports: WriteQueuePorts<Write>;
  private readonly queue = new FairQueue<Write>();
  private addedBytes = 0;

  constructor(ports: WriteQueuePorts<Write>) {
    this.ports = ports;
  }

  get size(): number {
    return this.queue.size;
  }

  /** The writes of users who are not tenants, by connection. */
  get withoutTenant(): FairQueue<Write> | undefined {
    return this.queue.find(undefined);
  }

  /** HOT: bench/load put. */
  add(write: Write): void {
    const { caller, sizeBytes, dueUs } = write;
    const connection = this.queue.group(caller?.share).group(caller?.source);
    let ahead = connection.group(caller?.line ?? sizeClassOf(sizeBytes)).push(write).previous;
    for (; ahead !== undefined && ahead.item.dueUs > dueUs; ahead = ahead.previous)
      ahead.item.dueUs = dueUs;
    this.addedBytes += sizeBytes + CALL_OVERHEAD_BYTES;
  }

  /** HOT: bench/load put. Removes the next live write that may pass. */
  take(): Write | undefined {
    for (;;) {
      const write = this.queue.take(sizeOf, this.ports.mayPass);
      const failure = write && this.ports.failureOf(write);
      if (write === undefined || failure === undefined) return write;
      this.ports.fail(write, failure);
    }
  }

  /** Fails the writes that can no longer be proposed. Call it periodically. */
  expire(): void {
    const isSweep = this.addedBytes >= this.ports.sweepBytes;
    if (isSweep) this.addedBytes = 0;
    this.drop(this.ports.failureOf, isSweep);
  }

  /** Fails the writes for which `failureOf` has an error: all, or each line's up to its first live one. */
  drop(failureOf: WriteQueuePorts<Write>['failureOf'], isSweep: boolean): void {
    const failed: [Write, EtcdError][] = [];
    for (const line of this.queue.lines()) {
      for (let left = line.size; left > 0; left--) {
        const write = line.first as Write;
        const failure = failureOf(write);
        if (failure !== undefined) failed.push([line.shift() as Write, failure]);
        else if (isSweep) line.items.rotate();
        else break;
      }
    }
    // Only now, because a callback may add another write.
    for (const [write, failure] of failed) this.ports.fail(write, failure);
  }
}

function sizeOf({ sizeBytes }: QueuedWrite): number {
  return sizeBytes;
}
