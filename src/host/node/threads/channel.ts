// An ordered two-way channel between the main thread and a network thread: two rings, and a port for wake-ups.
//
// Sending never blocks, because two threads that wait for space in each other's ring would deadlock. What
// does not fit waits in a backlog, which the connections bound with their own windows.
//
// Rare messages are objects. They travel on a second port, and a frame marks their place in the order.

import { performance } from 'node:perf_hooks';
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { READING_MS } from '../../../base/limits.js';
import { clearTimeout, setImmediate, setTimeout } from '../real-timers.js';
import { createRing, DATA, RingReader, RingWriter } from './ring.js';

const RING_BYTES = 1_048_576;
const MESSAGE = -1;
/** The longest delay of a lazy signal. */
const LAZY_MS = 5;

/** The ports must be transferred to the thread that uses this end. */
export interface ChannelEnd {
  readonly incoming: SharedArrayBuffer;
  readonly outgoing: SharedArrayBuffer;
  readonly wakeUps: MessagePort;
  readonly messages: MessagePort;
}

export interface ChannelEvents<Incoming> {
  /** Calls `send` when what has been sent until then should leave together. */
  defer(send: () => void): void;
  /** The frame is valid only during the call. */
  onFrame(frame: RingReader): void;
  onMessage(message: Incoming): void;
  onBatchEnd?(): void;
  onBacklogSent?(): void;
}

interface Waiting {
  readonly kind: number;
  readonly id: number;
  readonly value: number;
  data: Uint8Array | undefined;
}

export function createChannel(ringBytes = RING_BYTES): [ChannelEnd, ChannelEnd] {
  const [a, b] = [createRing(ringBytes), createRing(ringBytes)];
  const [wakeUps, messages] = [new MessageChannel(), new MessageChannel()];
  return [
    { incoming: a, outgoing: b, wakeUps: wakeUps.port1, messages: messages.port1 },
    { incoming: b, outgoing: a, wakeUps: wakeUps.port2, messages: messages.port2 },
  ];
}

export class Channel<Incoming, Outgoing> {
  private readonly end: ChannelEnd;
  private readonly events: ChannelEvents<Incoming>;
  private readonly reader: RingReader;
  private readonly writer: RingWriter;
  private backlog: Waiting[] = [];
  private isFlushDue = false;
  /** From a wake-up until the end of the last event-loop iteration that had frames. */
  private isReceiving = false;
  private isInBatch = false;
  /** What a batch sends, mostly credit, leaves with the rest of the iteration's output. */
  private hasBatchOutput = false;
  private isClosed = false;
  private lazyTimer: NodeJS.Timeout | undefined = undefined;

  constructor(end: ChannelEnd, events: ChannelEvents<Incoming>) {
    this.end = end;
    this.events = events;
    this.reader = new RingReader(end.incoming);
    this.writer = new RingWriter(end.outgoing);
    end.wakeUps.on('message', () => {
      if (this.backlog.length > 0) this.flush();
      if (!this.isReceiving) this.receive();
    });
  }

  /** HOT: bench/suites/serial. Returns false if some of it waits in the backlog, as a copy if `isBorrowed`. */
  sendData(id: number, data: Uint8Array, value: number, isBorrowed: boolean): boolean {
    const taken = this.backlog.length === 0 ? this.writer.writeData(id, data, value) : 0;
    this.flushSoon();
    if (taken === data.length) return true;
    const rest = data.subarray(taken);
    this.backlog.push({ kind: DATA, id, value, data: isBorrowed ? Buffer.from(rest) : rest });
    return false;
  }

  sendSignal(kind: number, id: number, value = 0): void {
    this.enqueue(kind, id, value);
    this.flushSoon();
  }

  /** The signal leaves with the next frame, or after a short delay, to save a wake-up. */
  sendLazySignal(kind: number, id: number, value: number): void {
    this.enqueue(kind, id, value);
    this.lazyTimer ??= setTimeout(this.flushLazy, LAZY_MS);
  }

  sendMessage(message: Outgoing): void {
    this.end.messages.postMessage(message);
    this.sendSignal(MESSAGE, 0);
  }

  /** Also moves the backlog into the ring, as far as it fits. */
  readonly flush = (): void => {
    this.isFlushDue = false;
    this.hasBatchOutput = false;
    if (this.isClosed) return;
    const hadBacklog = this.backlog.length > 0;
    while (this.backlog.length > 0) {
      this.sendBacklog();
      if (this.backlog.length > 0 && this.writer.awaitSpace()) break;
    }
    this.writer.publish();
    if (this.writer.claimWakeUp()) this.end.wakeUps.postMessage(0);
    if (hadBacklog && this.backlog.length === 0) this.events.onBacklogSent?.();
  };

  flushSoon(): void {
    if (this.isFlushDue) return;
    if (this.isInBatch) {
      this.hasBatchOutput = true;
      return;
    }
    this.isFlushDue = true;
    this.events.defer(this.flush);
  }

  /** Whether the other thread has handled everything that was sent. */
  isDelivered(): boolean {
    return this.backlog.length === 0 && this.writer.isEmpty();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.lazyTimer);
    this.end.wakeUps.close();
    this.end.messages.close();
  }

  private readonly flushLazy = (): void => {
    this.lazyTimer = undefined;
    this.flush();
  };

  private enqueue(kind: number, id: number, value: number): void {
    if (this.backlog.length > 0 || !this.writer.writeSignal(kind, id, value))
      this.backlog.push({ kind, id, value, data: undefined });
  }

  private sendBacklog(): void {
    let sent = 0;
    for (const waiting of this.backlog) {
      const { kind, id, value, data } = waiting;
      if (data !== undefined) waiting.data = data.subarray(this.writer.writeData(id, data, value));
      const isSent = waiting.data
        ? waiting.data.length === 0
        : this.writer.writeSignal(kind, id, value);
      if (!isSent) break;
      sent++;
    }
    this.backlog.splice(0, sent);
  }

  /** HOT: bench/suites/serial. Like reading sockets, it leaves time for timers and the other channel. */
  private readonly receive = (): void => {
    const { reader, events } = this;
    const endMs = performance.now() + READING_MS;
    this.isReceiving = true;
    this.isInBatch = true;
    reader.begin();
    while (!this.isClosed && reader.next()) {
      if (reader.kind !== MESSAGE) events.onFrame(reader);
      else events.onMessage(receiveMessageOnPort(this.end.messages)?.message as Incoming);
      if (reader.length > 0 && performance.now() >= endMs) break;
    }
    if (this.isClosed) return;
    events.onBatchEnd?.();
    this.isInBatch = false;
    if (reader.release()) this.end.wakeUps.postMessage(0);
    setImmediate(this.sleep);
  };

  /** Frames that arrive during the rest of the event-loop iteration need no wake-up. */
  private readonly sleep = (): void => {
    if (this.hasBatchOutput) this.flush();
    if (this.reader.sleep()) this.isReceiving = false;
    else setImmediate(this.receive);
  };
}
