// Raft messages that wait, bounded by their number and by the size of their entries.

import type { Message } from '../wire/gen/raftpb.js';

export interface QueueLimits {
  readonly messagesMax: number;
  /** One message may exceed it. */
  readonly bytesMax: number;
}

export class MessageQueue {
  private readonly limits: QueueLimits;
  private readonly messages: Message[] = [];
  private sizeBytes = 0;

  constructor(limits: QueueLimits) {
    this.limits = limits;
  }

  get length(): number {
    return this.messages.length;
  }

  /** Returns false if the message is dropped. Heartbeats and votes pass the byte limit. */
  push(message: Message): boolean {
    const { messagesMax, bytesMax } = this.limits;
    const sizeBytes = entryBytes(message);
    if (this.length >= messagesMax || (sizeBytes > 0 && this.sizeBytes >= bytesMax)) return false;
    this.messages.push(message);
    this.sizeBytes += sizeBytes;
    return true;
  }

  shift(): Message | undefined {
    const message = this.messages.shift();
    if (message !== undefined) this.sizeBytes -= entryBytes(message);
    return message;
  }

  takeAll(): Message[] {
    this.sizeBytes = 0;
    return this.messages.splice(0);
  }
}

function entryBytes({ entries }: Message): number {
  let sizeBytes = 0;
  for (const { data } of entries) sizeBytes += data?.length ?? 0;
  return sizeBytes;
}
