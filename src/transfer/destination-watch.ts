// Detects that another client has changed the copy since it was compared with the source.
//
// The migration knows the revisions of its own transactions. Any other event is harmless only if
// its key was created by another client, and the migration has not written that key since, or if it
// deletes a copy that a later source event replaces anyway, as the expiry of a lease does.

import { prefixRange } from '../client/calls/keys.js';
import { EtcdError } from '../client/client.js';
import type { ResponseWatch } from '../client/keyspace/watch.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import type { Inspection } from './authorization.js';
import type { Change } from './batch-writer.js';
import { EXTRA_KEYS_MAX } from './comparison.js';
import type { MigrationContext } from './inspector.js';
import { quoteKey } from './transfer-error.js';
import { hashKey } from './witnesses.js';

const PROGRESS_WAIT_MS = 100;
const PROGRESS_REQUESTS_MAX = 10;
/** After this many unknown results in a row, a comparison replaces the watch's confirmation. */
const UNKNOWN_RESULTS_MAX = 12;

export class DestinationWatch {
  isClosed = false;
  private readonly context: MigrationContext;
  private readonly watch: ResponseWatch;
  private readonly reading: Promise<void>;
  private readonly extraKeys: Set<number>;
  /** Every event up to this destination revision has been checked. */
  private checkedRevision: number;
  /** The migration's last write of each key after that revision, oldest first. */
  private readonly unchecked = new Map<string, number>();
  /** The newest source revision of which the destination has, or is getting, a copy. */
  private sourceRevision: number;
  private isDamaged = false;
  private hasWarned = false;
  private unknownResults = 0;

  constructor(context: MigrationContext, { plan, revision }: Inspection) {
    const { destination, destinationPrefix, store } = context;
    this.context = context;
    this.extraKeys = plan.extraKeys;
    this.sourceRevision = revision;
    this.checkedRevision = store.checkpoint.loadedAt;
    // Starting at the compared revision makes a compaction of any later one an error.
    this.watch = destination.client.watchResponses({
      ...prefixRange(destinationPrefix),
      startRevision: this.checkedRevision,
    });
    // The next stream may be served from a restored cluster.
    this.watch.onResume = () => this.close();
    this.reading = this.read(this.checkedRevision).finally(() => this.close());
    this.reading.catch(() => undefined);
  }

  /** The state of the copy at the time of the call. `suspect` calls for a new comparison. */
  async check(): Promise<'intact' | 'suspect' | 'unknown'> {
    const { store, destination } = this.context;
    const revision = await store.checkCurrent();
    for (let requests = 0; !this.isClosed; requests++) {
      const first = this.checkedRevision + 1;
      if (first > revision || store.checkpoint.wrote([first, revision])) {
        this.unknownResults = 0;
        return 'intact';
      }
      if (requests === PROGRESS_REQUESTS_MAX)
        return ++this.unknownResults < UNKNOWN_RESULTS_MAX ? 'unknown' : 'suspect';
      this.watch.askProgress();
      await destination.sleep(PROGRESS_WAIT_MS);
    }
    await this.reading;
    return 'suspect';
  }

  /** Whether another client has changed a copied key, so that nothing more may be written. */
  get hasSeenDamage(): boolean {
    return this.isDamaged;
  }

  /** Makes a source event conditional on the last revision at which its copy is known to be intact. */
  conditional(change: Change): Change {
    const { key, origin } = change;
    // Another client may have created the key after its copy had expired.
    const isExtra = this.extraKeys.size > 0 && this.extraKeys.has(hashKey(key));
    const intactAt = this.unchecked.get(key) ?? (isExtra ? 0 : this.checkedRevision);
    const modRevisionMax = origin?.version === 1 ? 0 : intactAt;
    return { ...change, modRevisionMax };
  }

  /** Records a transaction of the migration, which the watch may show much later. */
  noteWrite(changes: readonly Change[], revision: number): void {
    for (const { key, origin } of changes) {
      this.sourceRevision = Math.max(this.sourceRevision, origin?.modRevision ?? 0);
      this.unchecked.delete(key);
      this.unchecked.set(key, revision);
    }
  }

  close(): void {
    this.isClosed = true;
    this.watch.cancel();
  }

  private async read(comparedRevision: number): Promise<void> {
    const { store, warn } = this.context;
    try {
      for await (const { events, header, canceled } of this.watch) {
        if (canceled) continue;
        for (const { kv } of events) {
          if (kv === undefined) return this.close();
          if (kv.modRevision <= comparedRevision || store.isState(kv.key)) continue;
          // An event can arrive before the response to its transaction.
          if (kv.modRevision > store.checkpoint.modRevision) await store.settled();
          if (this.isClosed) return;
          this.isDamaged = !this.admit(kv) && !(await this.isObsoleteDeletion(kv));
          if (this.isDamaged) return this.close();
        }
        const last = events.at(-1)?.kv?.modRevision;
        if (last !== undefined) store.checkpoint.forgetBefore(last);
        this.checkedRevision = Math.max(this.checkedRevision, last ?? header?.revision ?? 0);
        this.forgetCheckedWrites();
      }
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      warn(`cannot watch the destination (${error.message}); comparing both clusters instead`);
    }
  }

  /** Whether the event deletes a copy whose original the source has deleted or rewritten since. */
  private async isObsoleteDeletion({ key, version }: KeyValue): Promise<boolean> {
    // Beyond the limit, `conditional` would not recognize another client's key in its place.
    if (version !== 0 || this.extraKeys.size >= EXTRA_KEYS_MAX) return false;
    const { source, prefix, destinationPrefix } = this.context;
    const original = prefix + key.slice(destinationPrefix.length);
    const [kv] = (await source.range({ key: original, keysOnly: true })).kvs;
    return kv === undefined || kv.modRevision > this.sourceRevision;
  }

  private forgetCheckedWrites(): void {
    for (const [key, revision] of this.unchecked) {
      if (revision > this.checkedRevision) return;
      this.unchecked.delete(key);
    }
  }

  /** Records an event, and returns whether it leaves the copy intact. */
  private admit({ key, modRevision, version }: KeyValue): boolean {
    const { store, warn } = this.context;
    const { extraKeys } = this;
    if (store.checkpoint.wrote([modRevision, modRevision])) {
      if (extraKeys.size > 0) extraKeys.delete(hashKey(key));
      return true;
    }
    if (version === 0) return extraKeys.delete(hashKey(key));
    if (version > 1) return extraKeys.has(hashKey(key));
    if (extraKeys.size < EXTRA_KEYS_MAX) extraKeys.add(hashKey(key));
    if (!this.hasWarned)
      warn(
        `another client has created ${quoteKey(key)} at the destination; migrate keeps such keys until it starts or resynchronizes with --delete-extra`,
      );
    this.hasWarned = true;
    return true;
  }
}
