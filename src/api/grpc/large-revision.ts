// Sends a batch of watch events whose rest is still in the store, as the client consumes it. The
// messages are the same as for a batch in memory. Its stream must send nothing else meanwhile.

import { sizeOf } from '../../base/bytes.js';
import type { Tail } from '../../mvcc/tail.js';
import type { EventsRest } from '../../mvcc/watch/watch-events.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { Fragmenter } from './watch-messages.js';

export interface LargeRevisionEvents {
  /** `hasRoom`: as from `ServerCall.send`. */
  onSent(hasRoom: boolean): void;
  onAbort(): void;
}

export class LargeRevision {
  private readonly call: ServerCall;
  private readonly events: LargeRevisionEvents;
  /** Undefined if the call reads the tail itself. */
  private tail: Tail | undefined;

  constructor(call: ServerCall, events: LargeRevisionEvents) {
    this.call = call;
    this.events = events;
  }

  /** As one message. It needs `ServerCall.sendsTail`. */
  sendWhole(head: readonly Uint8Array[], rest: EventsRest): void {
    const tail = Object.assign(rest.open(), { duplicate: () => rest.open() });
    if (this.call.sendChunks(head, tail)) this.events.onSent(true);
  }

  sendInParts(fragmenter: Fragmenter, first: readonly Uint8Array[], rest: EventsRest): void {
    const tail = rest.open();
    this.tail = tail;
    let leftBytes = tail.sizeBytes;
    const sendPage = (page: readonly Uint8Array[]): boolean => {
      const hasRoom = this.add(fragmenter, page);
      leftBytes -= sizeOf(page);
      if (leftBytes === 0) this.events.onSent(this.call.sendChunks(fragmenter.end().chunks));
      return hasRoom;
    };
    tail.attach(sendPage, () => this.events.onAbort());
    if (this.add(fragmenter, first)) tail.resume();
  }

  onDrain(): void {
    if (this.tail === undefined) this.events.onSent(true);
    else this.tail.resume();
  }

  cancel(): void {
    this.tail?.cancel();
  }

  private add(fragmenter: Fragmenter, events: readonly Uint8Array[]): boolean {
    let hasRoom = true;
    for (const part of fragmenter.add(events)) hasRoom = this.call.sendChunks(part.chunks);
    return hasRoom;
  }
}
