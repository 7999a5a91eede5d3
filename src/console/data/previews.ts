// Beginnings, sizes and leases of the values in a list, which come after the list itself: what
// reads only keys is quick however large the values are.
//
// They are asked for by the handful, as many as the sizes so far allow, and no more once a list has
// cost enough.

import { visible } from '../format/bytes.js';
import { readKubernetes } from '../../format/kubernetes-text.js';
import type { KeyValue, Store } from './store.js';
import { plainText } from '../format/value-text.js';

export interface Preview {
  /** It may have changed since the list was read. */
  readonly modRevision: number;
  readonly version: number;
  readonly text: string;
  readonly sizeBytes: number;
  readonly lease: string | undefined;
}

const TEXT_CHARACTERS_MAX = 120;
const KEYS_FIRST = 8;
/** Of operations in a transaction etcd takes 128. */
const KEYS_MAX = 100;
const ANSWER_BYTES_WANTED = 262_144;
const TOTAL_BYTES_MAX = 8 * 1_048_576;

export class Previews {
  private readonly store: Store;
  private readonly at: number | undefined;
  /** By key. */
  private readonly known = new Map<string, Preview>();
  private totalBytes = 0;

  constructor(store: Store, at: number | undefined) {
    this.store = store;
    this.at = at;
  }

  /** undefined: not read yet, or only before the list was. */
  of({ key, modRevision }: KeyValue): Preview | undefined {
    const preview = this.known.get(key);
    return preview !== undefined && preview.modRevision >= modRevision ? preview : undefined;
  }

  /** `onMore` runs after each handful. */
  async load(
    wanted: readonly KeyValue[],
    { signal, onMore }: { readonly signal: AbortSignal; readonly onMore: () => void },
  ): Promise<void> {
    const missing = wanted.filter((one) => this.of(one) === undefined);
    let keys = KEYS_FIRST;
    for (let i = 0; i < missing.length && this.totalBytes < TOTAL_BYTES_MAX; ) {
      const part = missing.slice(i, i + keys);
      const sizeBytes = await this.read(part, signal);
      i += part.length;
      const averageBytes = 1 + sizeBytes / part.length;
      keys = Math.max(1, Math.min(KEYS_MAX, Math.floor(ANSWER_BYTES_WANTED / averageBytes)));
      onMore();
    }
  }

  private async read(part: readonly KeyValue[], signal: AbortSignal): Promise<number> {
    const ranges = part.map(({ key }) => ({ from: key }));
    const answers = await this.store.ranges(ranges, { at: this.at, signal });
    const keyValues = answers.flatMap((answer) => answer.keyValues);
    for (const keyValue of keyValues) this.known.set(keyValue.key, previewOf(keyValue));
    const sizeBytes = keyValues.reduce((sum, { value }) => sum + value.length, 0);
    this.totalBytes += sizeBytes;
    return sizeBytes;
  }
}

function previewOf({ value, lease, modRevision, version }: KeyValue): Preview {
  return { modRevision, version, text: beginningOf(value), sizeBytes: value.length, lease };
}

function beginningOf(value: Uint8Array): string {
  const object = readKubernetes(value);
  if (object !== undefined) return object.kind;
  // A cut may fall into the midst of a character.
  const text = plainText(value.subarray(0, TEXT_CHARACTERS_MAX * 4)) ?? plainText(value);
  return visible((text ?? '').replace(/\s+/g, ' ').trim()).slice(0, TEXT_CHARACTERS_MAX);
}
