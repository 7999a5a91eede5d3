// What simulated clients ask: requests of every kind that the model knows, on few keys, so that
// clients get in each other's way and keys live, die and come back.
//
// Every value is written once, so that a value that is read tells who wrote it. A transaction
// never writes a key twice (the server refuses that), and comparisons are built from what was
// seen last, so that about half of them hold.

import type { Prng } from '../../host/prng.js';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompactionRequest,
  newCompare,
  newDeleteRangeRequest,
  newHashKVRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import type { Request } from '../checkers/history.js';

export interface RequestMix {
  readonly keys: number;
  /** Usual and largest values; one in `largeOneIn` is large. */
  readonly valueBytesMax: number;
  readonly largeValueBytesMax: number;
  readonly largeOneIn: number;
  /** In a thousand requests. */
  readonly compactionsPerMille: number;
  readonly loadsPerMille: number;
}

/** What clients have learned from answers; shared by all of them. */
export interface Seen {
  newestRevision: number;
  compactedRevision: number;
  readonly pairs: Map<string, KeyValue>;
}

/** A transaction may hold 128 operations. */
const LOAD_KEYS_MAX = 120;

type Maker = () => Request;

export class RequestSource {
  private readonly prng: Prng;
  private readonly mix: RequestMix;
  private readonly seen: Seen;
  private readonly makers: readonly (readonly [weight: number, make: Maker])[];
  private readonly weights: number;
  private values = 0;

  constructor(prng: Prng, mix: RequestMix, seen: Seen) {
    this.prng = prng;
    this.mix = mix;
    this.seen = seen;
    this.makers = [
      [300, () => this.put()],
      [200, () => this.get()],
      [120, () => this.range()],
      [60, () => this.oldRange()],
      [70, () => this.delete()],
      [25, () => this.deleteRange()],
      [120, () => this.countUp()],
      [60, () => this.txn()],
      [30, () => this.readOnlyTxn()],
      [20, () => this.hash()],
      [mix.compactionsPerMille, () => this.compaction()],
      [mix.loadsPerMille, () => this.load()],
    ];
    this.weights = this.makers.reduce((sum, [weight]) => sum + weight, 0);
  }

  next(): Request {
    let drawn = this.prng.below(this.weights);
    for (const [weight, make] of this.makers) {
      if (drawn < weight) return make();
      drawn -= weight;
    }
    return this.put();
  }

  everything(): Request {
    return { kind: 'range', message: newRangeRequest({ key: '\0', rangeEnd: '\0' }) };
  }

  hashNow(): Request {
    return { kind: 'hash-kv', message: newHashKVRequest() };
  }

  compactionOfAll(): Request {
    const revision = this.seen.newestRevision;
    return { kind: 'compaction', message: newCompactionRequest({ revision, physical: true }) };
  }

  /** Some of the keys, as a permission names them. */
  someKeys(prng: Prng): { key: string; rangeEnd: string } {
    const from = prng.below(this.mix.keys);
    const to = Math.min(from + prng.below(this.mix.keys), this.mix.keys);
    return { key: this.keyAt(from), rangeEnd: to === from ? '' : this.keyAt(to) };
  }

  /** One after the other, each made when the revision of the last answer is known. */
  cleaning(): ((revision: number) => Request)[] {
    const key = this.key();
    return [
      () => ({ kind: 'put', message: newPutRequest({ key, value: this.value() }) }),
      () => ({ kind: 'delete-range', message: newDeleteRangeRequest({ key }) }),
      (revision) => ({
        kind: 'compaction',
        message: newCompactionRequest({ revision, physical: true }),
      }),
    ];
  }

  private put(): Request {
    const ignoreValue = this.prng.chance(1, 30);
    const value = ignoreValue ? new Uint8Array(0) : this.value();
    const prevKv = this.prng.chance(1, 4);
    return { kind: 'put', message: newPutRequest({ key: this.key(), value, ignoreValue, prevKv }) };
  }

  private get(): Request {
    const serializable = this.prng.chance(1, 3);
    return { kind: 'range', message: newRangeRequest({ key: this.key(), serializable }) };
  }

  private range(): Request {
    return { kind: 'range', message: this.rangeMessage() };
  }

  private oldRange(): Request {
    return { kind: 'range', message: { ...this.rangeMessage(), revision: this.revision() } };
  }

  /** Now and then one that is compacted, or that does not exist yet. */
  private revision(): number {
    const { prng, seen } = this;
    const { newestRevision, compactedRevision } = seen;
    if (prng.chance(1, 10)) return Math.max(1, compactedRevision - prng.between(1, 5));
    const low = Math.max(1, compactedRevision);
    const high = newestRevision + (prng.chance(1, 10) ? 20 : 0);
    return low + prng.below(Math.max(1, high - low + 1));
  }

  /** In a transaction; one in four looks back. */
  private rangeWithin(): RequestOp {
    const revision = this.prng.chance(1, 4) ? this.revision() : 0;
    return newRequestOp({ requestRange: newRangeRequest({ ...this.span(), revision }) });
  }

  private rangeMessage(): RangeRequest {
    const { prng } = this;
    const message = newRangeRequest({ ...this.span(), serializable: prng.chance(1, 3) });
    if (prng.chance(1, 2)) message.limit = prng.between(1, 8);
    if (prng.chance(1, 6)) message.sortOrder = SortOrder.descend;
    if (prng.chance(1, 8)) message.countOnly = true;
    if (prng.chance(1, 8)) message.keysOnly = true;
    const revision = Math.max(1, this.seen.newestRevision - prng.below(40));
    if (prng.chance(1, 10)) message.minModRevision = revision;
    if (prng.chance(1, 10)) message.maxModRevision = revision;
    if (prng.chance(1, 20)) message.minCreateRevision = revision;
    if (prng.chance(1, 20)) message.maxCreateRevision = revision;
    return message;
  }

  private delete(): Request {
    const prevKv = this.prng.chance(1, 3);
    return { kind: 'delete-range', message: newDeleteRangeRequest({ key: this.key(), prevKv }) };
  }

  private deleteRange(): Request {
    const prevKv = this.prng.chance(1, 3);
    const from = this.prng.below(this.mix.keys);
    const span = this.prng.chance(1, 10)
      ? this.span()
      : { key: this.keyAt(from), rangeEnd: this.keyAt(from + this.prng.between(1, 4)) };
    return { kind: 'delete-range', message: newDeleteRangeRequest({ ...span, prevKv }) };
  }

  /** Writes only if the key is as it was seen last: a counter that loses nothing. */
  private countUp(): Request {
    const key = this.key();
    const modRevision = this.seen.pairs.get(key)?.modRevision ?? 0;
    const isAsSeen = newCompare({
      ...{ key, target: CompareTarget.mod, result: CompareResult.equal, modRevision },
    });
    const message = newTxnRequest({
      compare: [isAsSeen],
      success: [newRequestOp({ requestPut: newPutRequest({ key, value: this.value() }) })],
      failure: [newRequestOp({ requestRange: newRangeRequest({ key }) })],
    });
    return { kind: 'txn', message };
  }

  private txn(): Request {
    return { kind: 'txn', message: this.transaction(this.shuffledKeys(), 1) };
  }

  /** Many neighbouring keys at once. */
  private load(): Request {
    const from = this.prng.below(this.mix.keys);
    const count = this.prng.between(20, LOAD_KEYS_MAX);
    const success: RequestOp[] = [];
    for (let i = from; i < Math.min(from + count, this.mix.keys); i++) {
      const requestPut = newPutRequest({ key: this.keyAt(i), value: this.value() });
      success.push(newRequestOp({ requestPut }));
    }
    return { kind: 'txn', message: newTxnRequest({ success }) };
  }

  /** `keys` are taken from by whatever writes, so that no branch writes one twice. */
  private transaction(keys: string[], depth: number): TxnRequest {
    const compare: Compare[] = [];
    for (let i = this.prng.below(3); i >= 0; i--) compare.push(this.compare());
    // The branches exclude each other, and may write the same keys.
    return newTxnRequest({
      compare,
      success: this.operations(depth === 1 ? [...keys] : keys, depth),
      failure: this.operations(depth === 1 ? [...keys] : keys, depth),
    });
  }

  private operations(keys: string[], depth: number): RequestOp[] {
    const operations: RequestOp[] = [];
    for (let i = this.prng.below(4); i > 0; i--) {
      const key = keys.pop();
      if (key === undefined) break;
      operations.push(this.operation(key, keys, depth));
    }
    return operations;
  }

  private operation(key: string, keys: string[], depth: number): RequestOp {
    const kind = this.prng.below(depth < 3 ? 8 : 7);
    if (kind < 3) {
      const prevKv = this.prng.chance(1, 3);
      const requestPut = newPutRequest({ key, value: this.value(), prevKv });
      return newRequestOp({ requestPut });
    }
    if (kind < 5) {
      const prevKv = this.prng.chance(1, 3);
      return newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key, prevKv }) });
    }
    if (kind < 7) return this.rangeWithin();
    return newRequestOp({ requestTxn: this.transaction(keys, depth + 1) });
  }

  private compare(): Compare {
    const { prng } = this;
    const key = this.key();
    const seen = this.seen.pairs.get(key);
    const result = prng.below(4);
    const rangeEnd = prng.chance(1, 8) ? this.keyAt(this.mix.keys) : '';
    const place = { key, rangeEnd, result };
    switch (prng.below(4)) {
      case 0:
        return newCompare({
          ...place,
          target: CompareTarget.version,
          version: (seen?.version ?? 0) + prng.below(2),
        });
      case 1:
        return newCompare({
          ...place,
          target: CompareTarget.create,
          createRevision: seen?.createRevision ?? 0,
        });
      case 2:
        return newCompare({
          ...place,
          target: CompareTarget.mod,
          modRevision: Math.max(0, (seen?.modRevision ?? 0) - prng.below(2)),
        });
      default:
        return newCompare({
          ...place,
          target: CompareTarget.value,
          value: seen?.value ?? new Uint8Array(0),
        });
    }
  }

  private readOnlyTxn(): Request {
    const ranges = (): RequestOp[] => {
      const operations: RequestOp[] = [];
      for (let i = this.prng.between(1, 3); i > 0; i--) operations.push(this.rangeWithin());
      return operations;
    };
    const message = newTxnRequest({
      ...{ compare: [this.compare()], success: ranges(), failure: ranges() },
    });
    return { kind: 'txn', message };
  }

  private hash(): Request {
    const { newestRevision, compactedRevision } = this.seen;
    const low = Math.max(1, compactedRevision);
    const past = low + this.prng.below(Math.max(1, newestRevision - low + 1));
    const revision = this.prng.chance(1, 2) ? 0 : past;
    return { kind: 'hash-kv', message: newHashKVRequest({ revision }) };
  }

  private compaction(): Request {
    const { newestRevision, compactedRevision } = this.seen;
    const isOdd = this.prng.chance(1, 10);
    const low = isOdd ? Math.max(1, compactedRevision - 2) : compactedRevision + 1;
    const high = isOdd ? newestRevision + 10 : newestRevision;
    const revision = Math.max(1, low + this.prng.below(Math.max(1, high - low + 1)));
    const physical = this.prng.chance(1, 4);
    return { kind: 'compaction', message: newCompactionRequest({ revision, physical }) };
  }

  /** A part of the keys, to the end, or all there are. */
  private span(): { key: string; rangeEnd: string } {
    const from = this.prng.below(this.mix.keys);
    const drawn = this.prng.below(8);
    if (drawn === 0) return { key: '\0', rangeEnd: '\0' };
    if (drawn === 1) return { key: this.keyAt(from), rangeEnd: '\0' };
    const to = from + 1 + this.prng.below(this.mix.keys);
    return { key: this.keyAt(from), rangeEnd: this.keyAt(Math.min(to, this.mix.keys)) };
  }

  private shuffledKeys(): string[] {
    const keys = Array.from({ length: this.mix.keys }, (_, i) => this.keyAt(i));
    for (let i = keys.length - 1; i > 0; i--) {
      const j = this.prng.below(i + 1);
      const [a, b] = [keys[i] ?? '', keys[j] ?? ''];
      keys[i] = b;
      keys[j] = a;
    }
    return keys;
  }

  private key(): string {
    return this.keyAt(this.prng.below(this.mix.keys));
  }

  private keyAt(position: number): string {
    return `k/${String(position).padStart(3, '0')}`;
  }

  /** The number of the value, and filling. */
  private value(): Uint8Array {
    const { prng, mix } = this;
    const isLarge = prng.chance(1, mix.largeOneIn);
    const sizeBytes = prng.below((isLarge ? mix.largeValueBytesMax : mix.valueBytesMax) + 1);
    const name = `v${++this.values}.`;
    const value = new Uint8Array(Math.max(name.length, sizeBytes)).fill(0x2e);
    for (let i = 0; i < name.length; i++) value[i] = name.charCodeAt(i);
    return value;
  }
}
