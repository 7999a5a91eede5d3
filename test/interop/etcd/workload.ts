// Writes against one server with a model of what must be there: many workers, each with keys of its
// own and one request at a time, so that a key's history has one writer and the model stays simple.
//
// When the server is killed, each worker's last request may or may not have happened. Everything
// acknowledged must be there after the restart; `verify` reads all keys, demands that each is as
// acknowledged or as the one open request would have left it, and takes over which it was.

import assert from 'node:assert/strict';
import { Channel, type RawAnswer } from '../../../tools/differential/channel.js';
import { decode, encode, type Literal, type Plain } from '../../../tools/differential/literal.js';
import { Prng } from '../../../tools/differential/prng.js';
import { loadSchema } from '../../../tools/differential/schema.js';

/** A value is remembered by what made it. */
interface Value {
  readonly seed: number;
  readonly size: number;
}

/** Undefined: the key is absent. */
type State = Value | undefined;

export interface WorkloadOptions {
  readonly seed: number;
  readonly workers: number;
  readonly keysPerWorker: number;
  /** Largest value; most are small, few come near this. */
  readonly valueBytesMax: number;
}

const UNAVAILABLE = 14;
const CANCELED = 1;
const UNKNOWN = 2;
/** Raft refuses while a stopping server loses its leader; the request may still have happened. */
const DEADLINE_MS = 20_000;
const PAGE_KEYS = 200;

export class Workload {
  acknowledged = 0;
  revision = 1;
  compacted = 0;
  private readonly schema = loadSchema();
  private readonly options: WorkloadOptions;
  private readonly model = new Map<string, State>();
  /** What each worker's request without an answer would leave, if it happened. */
  private open: Map<string, State>[] = [];
  private readonly random: Prng;
  private channel: Channel | undefined;
  /** No worker runs; set by `finish`, cleared by `run`. */
  private stopping = true;
  private failure: Error | undefined;
  private running: Promise<unknown> = Promise.resolve();

  constructor(options: WorkloadOptions) {
    this.options = options;
    this.random = new Prng(options.seed);
  }

  connect(url: string): void {
    this.channel?.close();
    this.channel = new Channel(url);
  }

  close(): void {
    this.channel?.close();
    this.channel = undefined;
  }

  /** Workers run until `finish`; the promise settles once `acknowledgements` more came. */
  async run(acknowledgements: number): Promise<void> {
    const target = this.acknowledged + acknowledgements;
    if (this.stopping) {
      this.stopping = false;
      this.open = Array.from({ length: this.options.workers }, () => new Map());
      this.running = Promise.all(this.open.map((_, worker) => this.work(worker)));
    }
    let hasEnded = false;
    void this.running.then(() => (hasEnded = true));
    while (this.acknowledged < target && this.failure === undefined) {
      if (hasEnded) throw new Error('all workers ended because the server was unavailable');
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    if (this.failure !== undefined) throw this.failure;
  }

  /** Workers end: with their answers, or without since the server is gone. */
  async finish(): Promise<void> {
    this.stopping = true;
    await this.running;
    if (this.failure !== undefined) throw this.failure;
  }

  /** Puts every key once, each with a new value of a size that is the key's own. */
  async rewriteAll(valueBytesMax: number): Promise<void> {
    const { workers, keysPerWorker } = this.options;
    this.open = Array.from({ length: workers }, () => new Map());
    const rewrite = async (worker: number): Promise<void> => {
      for (let index = 0; index < keysPerWorker; index += 1) {
        const size = (index * 7919 + worker * 104_729) % valueBytesMax;
        const value = { seed: this.random.u32(), size };
        const key = this.key(worker, index);
        const request = { key, value: bytesOf(value) };
        const done = await this.write(worker, 'KV.Put', request, new Map([[key, value]]));
        assert.ok(done, 'the server is gone');
      }
    };
    await Promise.all(Array.from({ length: workers }, (_, worker) => rewrite(worker)));
  }

  /** Compacts to `share` of what is not compacted yet. */
  async compact(share: number, physical: boolean): Promise<void> {
    const span = this.revision - this.compacted;
    const revision = this.compacted + Math.floor(span * share);
    if (revision <= this.compacted) return;
    const answer = await this.call('KV.Compact', { revision, physical });
    if (answer.code === 0) this.compacted = revision;
    else assert.ok(isGone(answer), `compact ${revision}: ${answer.message}`);
  }

  /** HashKV of one revision; 0 is the newest. */
  async hash(revision: number): Promise<Plain> {
    const answer = await this.call('Maintenance.HashKV', { revision });
    assert.equal(answer.code, 0, `HashKV ${revision}: ${answer.message}`);
    const { hash, compact_revision, hash_revision } = this.answered('Maintenance.HashKV', answer);
    return {
      hash: hash ?? 0,
      compact_revision: compact_revision ?? 0,
      hash_revision: hash_revision ?? 0,
    };
  }

  /** Hashes at several revisions above the compacted one, newest first. */
  async hashes(): Promise<Plain[]> {
    const newest = await this.hash(0);
    const last = Number(newest.hash_revision);
    const first = Number(newest.compact_revision) + 1;
    const at = [last, Math.floor((first + last) / 2), first + Math.floor((last - first) / 5)];
    const rest: Plain[] = [];
    for (const revision of at) rest.push(await this.hash(Math.max(revision, 1)));
    return [newest, ...rest];
  }

  async databaseBytes(): Promise<number> {
    const answer = await this.call('Maintenance.Status', {});
    return Number(this.answered('Maintenance.Status', answer).dbSize ?? 0);
  }

  /** Reads everything; every key must be in a state that acknowledgements allow. */
  async verify(): Promise<number> {
    const found = new Map<string, State>();
    let from = 'f/';
    for (let more = true; more; ) {
      const answer = await this.call('KV.Range', { key: from, range_end: 'f0', limit: PAGE_KEYS });
      assert.equal(answer.code, 0, `verify: ${answer.message}`);
      const page = this.answered('KV.Range', answer);
      for (const kv of (page.kvs ?? []) as Plain[]) {
        const key = String(kv.key);
        found.set(key, this.recognized(key, Buffer.from(String(kv.value ?? ''), 'latin1')));
        from = `${key}\x00`;
      }
      more = page.more === true;
      this.revision = Number((page.header as Plain).revision);
    }
    for (const key of found.keys()) {
      const known = this.model.has(key) || this.open.some((open) => open.has(key));
      assert.ok(known, `${key} was never written`);
    }
    for (const [worker, open] of this.open.entries()) this.settle(worker, open, found);
    for (const [key, state] of this.model) {
      assert.ok(isSame(found.get(key), state), `${key}: an acknowledged write is lost`);
    }
    return found.size;
  }

  /** One open request happened wholly or not at all. */
  private settle(worker: number, open: Map<string, State>, found: Map<string, State>): void {
    const happened = [...open].filter(([key, state]) => isSame(found.get(key), state));
    const changes = [...open].filter(([key, state]) => !isSame(this.model.get(key), state));
    if (changes.length > 0 && happened.length === open.size) {
      for (const [key, state] of open) this.model.set(key, state);
    } else {
      const torn = changes.some(([key, state]) => isSame(found.get(key), state));
      assert.ok(!torn, `worker ${worker}: a request happened by half`);
    }
    open.clear();
  }

  private async work(worker: number): Promise<void> {
    const random = new Prng(this.random.u32());
    while (!this.stopping && this.failure === undefined) {
      try {
        if (!(await this.step(worker, random))) return;
      } catch (error) {
        this.failure = error as Error;
        return;
      }
    }
  }

  /** One request; false once the server is gone. */
  private async step(worker: number, random: Prng): Promise<boolean> {
    const kind = random.below(100);
    const key = this.key(worker, random.below(this.options.keysPerWorker));
    if (kind < 10) return this.read(key);
    const changes = new Map<string, State>();
    if (kind < 20) {
      changes.set(key, undefined);
      return this.write(worker, 'KV.DeleteRange', { key }, changes);
    }
    if (kind < 23) {
      const prefix = key.slice(0, -1);
      for (const known of this.model.keys())
        if (known.startsWith(prefix)) changes.set(known, undefined);
      const request = { key: prefix, range_end: `${prefix}\xff` };
      return this.write(worker, 'KV.DeleteRange', request, changes);
    }
    const count = kind < 33 ? 1 + random.below(6) : 1;
    for (let i = 0; i < count; i += 1) {
      const at = this.key(worker, random.below(this.options.keysPerWorker));
      changes.set(at, this.value(random, count));
    }
    if (count === 1 && kind >= 33) {
      const [[at, state] = ['', undefined]] = changes;
      return this.write(worker, 'KV.Put', { key: at, value: bytesOf(state) }, changes);
    }
    const success = [...changes].map(([at, state]) => ({
      request_put: { key: at, value: bytesOf(state) },
    }));
    return this.write(worker, 'KV.Txn', { success }, changes);
  }

  private async write(
    worker: number,
    method: string,
    request: Literal,
    changes: Map<string, State>,
  ): Promise<boolean> {
    this.open[worker] = changes;
    const answer = await this.call(method, request);
    if (isGone(answer)) return false;
    assert.equal(answer.code, 0, `${method}: ${answer.message}`);
    const header = this.answered(method, answer).header as Plain;
    this.revision = Math.max(this.revision, Number(header.revision));
    for (const [key, state] of changes) this.model.set(key, state);
    this.open[worker] = new Map();
    this.acknowledged += 1;
    return true;
  }

  /** A linearizable read of an own key must show the worker's own last write. */
  private async read(key: string): Promise<boolean> {
    const answer = await this.call('KV.Range', { key });
    if (isGone(answer)) return false;
    assert.equal(answer.code, 0, `read: ${answer.message}`);
    const [kv] = (this.answered('KV.Range', answer).kvs ?? []) as Plain[];
    const state =
      kv === undefined
        ? undefined
        : this.recognized(key, Buffer.from(String(kv.value ?? ''), 'latin1'));
    assert.ok(isSame(state, this.model.get(key)), `${key} reads something else`);
    return true;
  }

  private key(worker: number, index: number): string {
    return `f/${String(worker).padStart(2, '0')}/${String(index).padStart(4, '0')}`;
  }

  /** Many empty and small ones, some of pages, few of a megabyte. */
  private value(random: Prng, share: number): Value {
    const { valueBytesMax } = this.options;
    const kind = random.below(1000);
    const limit =
      kind < 100
        ? 1
        : kind < 900
          ? 1_200
          : kind < 985
            ? 12_000
            : kind < 997
              ? 120_000
              : valueBytesMax;
    return { seed: random.u32(), size: random.below(Math.floor(limit / share) + 1) };
  }

  /** Which value these bytes are: the four first bytes are its seed, the rest follows from it. */
  private recognized(key: string, bytes: Buffer): Value {
    const candidates = [this.model.get(key), ...this.open.map((open) => open.get(key))];
    for (const value of candidates) {
      if (value !== undefined && value.size === bytes.length && bytesOf(value).equals(bytes)) {
        return value;
      }
    }
    assert.fail(`${key}: ${bytes.length} bytes that nobody wrote`);
  }

  private call(method: string, request: Literal): Promise<RawAnswer> {
    const { path, input } = this.method(method);
    assert.ok(this.channel !== undefined, 'connect first');
    const bytes = encode(input, request, new Map());
    return this.channel.unary(path, bytes, { deadlineMs: DEADLINE_MS });
  }

  private answered(method: string, answer: RawAnswer): Plain {
    return decode(this.method(method).output, answer.messages[0] ?? Buffer.alloc(0));
  }

  private method(name: string) {
    const method = this.schema.get(name);
    assert.ok(method !== undefined, name);
    return method;
  }
}

/** The server went away, or refused because it is stopping: the request may have happened. */
function isGone(answer: RawAnswer): boolean {
  return (
    answer.code === UNAVAILABLE ||
    answer.code === CANCELED ||
    (answer.code === UNKNOWN && /stop|EOF|closing/.test(answer.message))
  );
}

/** By bytes: two short values can be equal though made from different seeds. */
function isSame(a: State, b: State): boolean {
  if (a === undefined || b === undefined) return a === b;
  if (a.size !== b.size) return false;
  return a.seed === b.seed || bytesOf(a).equals(bytesOf(b));
}

/** Bytes that no compression or page shift leaves equal: words of a generator from the seed. */
function bytesOf(value: State): Buffer {
  if (value === undefined) return Buffer.alloc(0);
  const words = new Uint32Array(Math.ceil(value.size / 4));
  let state = value.seed | 1;
  for (let i = 0; i < words.length; i += 1) {
    words[i] = state;
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
  }
  return Buffer.from(words.buffer, 0, value.size);
}
