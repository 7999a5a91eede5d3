// The JSON of one message, whose tail is read only as the text is consumed.

import type { ResponseTail } from '../../rpc/server-call.js';
import type { JsonWriter } from '../../wire/json/json-write.js';

export interface TailEvents {
  onPage(): void;
  onAbort(): void;
}

export class MessageText {
  readonly json: JsonWriter;
  private readonly tail: ResponseTail | undefined;
  private isAwaited = false;

  constructor(json: JsonWriter, tail: ResponseTail | undefined) {
    this.json = json;
    this.tail = tail;
  }

  /** `onPage` follows only an `isReady` that returned false. */
  attach(events: TailEvents): void {
    const { json, tail } = this;
    const append = (chunks: readonly Uint8Array[]): boolean => {
      tail?.reclaim(json.bufferedBytes);
      json.append(chunks);
      if (this.isAwaited) events.onPage();
      this.isAwaited = false;
      return false;
    };
    tail?.attach(append, events.onAbort);
  }

  /** Whether `json` can continue. If not, the next page is requested. */
  isReady(): boolean {
    if (!this.json.needsInput()) return true;
    this.isAwaited = true;
    this.tail?.resume();
    return false;
  }

  cancel(): void {
    this.tail?.cancel();
  }
}
