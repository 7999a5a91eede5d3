// What a stream has brought and nobody has read yet, as an async iterator: the bridge from
// callbacks to `for await`.
//
// The source is paused while too much lies here, so that memory is bounded however slowly the loop
// runs. An error is told once, after everything that came before it; then the iterator is done.

import { CLIENT_STREAM_MESSAGES_MAX } from '../../base/limits.js';
import { rejection } from './etcd-error.js';
import { onAbort } from './signals.js';

export interface Source {
  pause(): void;
  resume(): void;
  /** Nobody will read any more. */
  cancel(): void;
}

type Result<Item> = IteratorResult<Item, undefined>;

interface Reader<Item> {
  readonly resolve: (result: Result<Item>) => void;
  readonly reject: (error: unknown) => void;
}

export class Inbox<Item> implements AsyncIterableIterator<Item> {
  private readonly source: Source;
  private readonly items: Item[] = [];
  private readers: Reader<Item>[] = [];
  private end: { readonly error: unknown } | undefined = undefined;
  private isPaused = false;
  private readonly signal: AbortSignal | undefined;
  private readonly unsubscribe: (() => void) | undefined;

  /** `signal`: ends the source, and is the reader's error. */
  constructor(source: Source, signal: AbortSignal | undefined) {
    this.source = source;
    this.signal = signal;
    this.unsubscribe = signal && onAbort(signal, this.abort);
  }

  /** For who makes the source: the signal may have been aborted before. */
  heedSignal(): void {
    if (this.signal?.aborted === true) this.abort();
  }

  private readonly abort = (): void => {
    this.finish(this.signal?.reason);
    this.source.cancel();
  };

  put(item: Item): void {
    if (this.end !== undefined) return;
    const reader = this.readers.shift();
    if (reader !== undefined) {
      reader.resolve({ done: false, value: item });
      return;
    }
    this.items.push(item);
    if (this.isPaused || this.items.length < CLIENT_STREAM_MESSAGES_MAX) return;
    this.isPaused = true;
    this.source.pause();
  }

  /** No more will come; with an error, the reader gets it. */
  finish(error?: unknown): void {
    if (this.end !== undefined) return;
    this.end = { error };
    this.unsubscribe?.();
    const { readers } = this;
    this.readers = [];
    for (const reader of readers) this.tellEnd().then(reader.resolve, reader.reject);
  }

  next(): Promise<Result<Item>> {
    if (this.items.length > 0) {
      const item = this.items.shift() as Item;
      if (this.isPaused && this.items.length === 0) {
        this.isPaused = false;
        this.source.resume();
      }
      return Promise.resolve({ done: false, value: item });
    }
    if (this.end !== undefined) return this.tellEnd();
    return new Promise((resolve, reject) => this.readers.push({ resolve, reject }));
  }

  /** The loop was left: the source ends, and what lies here is dropped. */
  return(): Promise<Result<Item>> {
    this.items.length = 0;
    this.finish();
    this.source.cancel();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  private tellEnd(): Promise<Result<Item>> {
    const error = this.end?.error;
    this.end = { error: undefined };
    if (error !== undefined) return rejection(error);
    return Promise.resolve({ done: true, value: undefined });
  }
}
