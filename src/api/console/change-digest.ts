// Reduces the events of a watch to what a list of changes shows, in bounded memory: the newest
// revisions, the first events of each, and only the sizes of large values.

import { encodeBase64 } from '../../base/base64.js';
import { fromLatin1 } from '../../base/bytes.js';
import type { DigestEvent, DigestRevision, DigestValue } from '../../wire/console-messages.js';
import { type Event, EventType, type KeyValue } from '../../wire/gen/mvccpb.js';

/** A digest of changes: in total, per revision, and the largest value that it includes. */
export const DIGEST_MAX = {
  events: 500,
  bytes: 1_048_576,
  revisionEvents: 20,
  revisionBytes: 131_072,
  valueBytes: 65_536,
} as const;

interface Kept {
  readonly revision: number;
  readonly events: DigestEvent[];
  count: number;
  /** Of the keys and values in `events`, in base64. */
  sizeBytes: number;
}

export class ChangeDigest {
  /** The last revision that was dropped to stay within the limits, or 0. */
  droppedRevision = 0;
  /** Oldest first. */
  private readonly kept: Kept[] = [];
  private eventCount = 0;
  private sizeBytes = 0;

  /** Events arrive in revision order. */
  add({ type, kv, prevKv }: Event): void {
    if (kv === undefined) return;
    let last = this.kept.at(-1);
    if (last?.revision !== kv.modRevision) {
      last = { revision: kv.modRevision, events: [], count: 0, sizeBytes: 0 };
      this.kept.push(last);
    }
    last.count += 1;
    if (
      last.events.length === DIGEST_MAX.revisionEvents ||
      last.sizeBytes >= DIGEST_MAX.revisionBytes
    )
      return;
    const key = encodeBase64(fromLatin1(kv.key), 'standard');
    const current = type === EventType.delete ? undefined : digestValue(kv);
    const previous = prevKv && digestValue(prevKv);
    const sizeBytes = key.length + (current?.value?.length ?? 0) + (previous?.value?.length ?? 0);
    last.events.push({ key, current, previous });
    last.sizeBytes += sizeBytes;
    this.sizeBytes += sizeBytes;
    this.eventCount += 1;
    this.dropOldest();
  }

  /** Newest first. */
  revisions(): DigestRevision[] {
    return this.kept.map(({ revision, count, events }) => ({ revision, count, events })).reverse();
  }

  /** The newest revision always stays, so that a reader makes progress. */
  private dropOldest(): void {
    while (
      this.kept.length > 1 &&
      (this.eventCount > DIGEST_MAX.events || this.sizeBytes > DIGEST_MAX.bytes)
    ) {
      const [{ revision, events, sizeBytes }] = this.kept;
      this.kept.shift();
      this.eventCount -= events.length;
      this.sizeBytes -= sizeBytes;
      this.droppedRevision = revision;
    }
  }
}

function digestValue({
  value,
  createRevision,
  modRevision,
  version,
  lease,
}: KeyValue): DigestValue {
  return {
    value: value.length > DIGEST_MAX.valueBytes ? undefined : encodeBase64(value, 'standard'),
    sizeBytes: value.length,
    createRevision,
    modRevision,
    version,
    lease: lease === 0n ? undefined : String(lease),
  };
}
