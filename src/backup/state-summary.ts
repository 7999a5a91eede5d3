// Checksums of everything in a database that a restore keeps, in 12 bytes for each key record.
//
// Healthy members have equal summaries at the same log index. So a summary omits the page layout, the
// progress of a compaction, and the membership and Raft position, which a restore replaces.

import { fromLatin1, latin1 } from '../base/bytes.js';
import { Column } from '../base/column.js';
import { crc32c } from '../base/crc32c.js';
import { isAtLeast36 } from '../cluster/version-rules.js';
import { leaseTtlSecondsMin, type MemberOptions } from '../config/member-options.js';
import { isNamed } from '../mvcc/hash.js';
import type { KeyIndex } from '../mvcc/index/key-index.js';
import { KeyValueFields } from '../mvcc/key-value.js';
import { Slice } from '../mvcc/work.js';
import { decodeLease, encodeLease } from '../wire/gen/leasepb.js';
import type { State } from '../server/state/state.js';

const SMALL_BUCKETS = ['alarm', 'auth', 'authRoles', 'authUsers', 'lease'] as const;
type SmallBucket = (typeof SMALL_BUCKETS)[number];

/** A member raises short TTLs to 1.5 election timeouts, and members may differ in that flag. */
const COMPARED_TTL_SECONDS_MIN = 15;
const VISITS_PER_RECORD = 4;

/** Returns true when the work is complete, and false when the time budget is spent. */
type Reader = (pastBudget: () => boolean) => boolean;

export class StateSummary {
  readonly revision: number;
  readonly compactRevision: number;
  private readonly authRevision: number;
  private readonly clusterVersion: string | undefined;
  private readonly bucketSums = new Map<SmallBucket, number>();
  private readonly recordRevisions = new Column(Float64Array);
  private readonly recordSums = new Column();
  private recordCount = 0;

  constructor({ store, auth, backend }: State, compactRevision: number) {
    const version = backend.get('cluster', 'clusterVersion');
    this.revision = store.currentRevision;
    this.compactRevision = Math.max(store.compactRevision, compactRevision);
    this.authRevision = auth.revision;
    this.clusterVersion = version && latin1(version);
  }

  /** Fills the summary. No entry may be applied meanwhile. */
  reader(state: State, index: KeyIndex, member: MemberOptions): Reader {
    const readers = SMALL_BUCKETS.map((bucket) => this.bucketReader(state, bucket, member));
    readers.push(this.recordReader(state, index));
    return (pastBudget) => {
      while (readers.at(0)?.(pastBudget)) readers.shift();
      return readers.length === 0;
    };
  }

  /** The first difference from the state that is expected at the same log index. */
  differenceFrom(expected: StateSummary): string | undefined {
    if (this.revision !== expected.revision)
      return `the revision is ${this.revision} instead of ${expected.revision}`;
    // A database that etcd 3.5 has restored may lack the version.
    if (this.clusterVersion !== (expected.clusterVersion ?? this.clusterVersion))
      return 'bucket cluster differs';
    return this.bucketDifference(expected, SMALL_BUCKETS) ?? this.contradictionOf(expected);
  }

  /** Whether everything except the keys is equal. */
  hasSameBuckets(other: StateSummary): boolean {
    return this.bucketDifference(other, SMALL_BUCKETS) === undefined;
  }

  /**
   * The first thing that no sequence of changes can have made of an earlier state. A key record never
   * changes, and only a compaction removes it. Users and roles change only with the auth revision.
   */
  contradictionOf(earlier: StateSummary): string | undefined {
    if (this.revision < earlier.revision) return `revision ${earlier.revision} is missing`;
    if (this.compactRevision !== earlier.compactRevision) return 'the compact revision differs';
    if (this.authRevision < earlier.authRevision) return 'bucket auth differs';
    const isSameAuth = this.authRevision === earlier.authRevision;
    const revision = this.firstChangedRevision(earlier);
    if (revision !== undefined) return `the keys of revision ${revision} differ`;
    return this.bucketDifference(earlier, isSameAuth ? ['authRoles', 'authUsers'] : []);
  }

  private firstChangedRevision(earlier: StateSummary): number | undefined {
    const mayLackRecords = this.compactRevision > earlier.revision;
    let at = 0;
    for (let i = 0; i < earlier.recordCount; i++) {
      const revision = earlier.recordRevisions.get(i);
      const isSame = this.recordSums.get(at) === earlier.recordSums.get(i);
      if (isSame && this.recordRevisions.get(at) === revision) at++;
      else if (!mayLackRecords) return revision;
    }
    const next = this.recordRevisions.get(at);
    return at < this.recordCount && next <= earlier.revision ? next : undefined;
  }

  private bucketDifference(other: StateSummary, names: readonly SmallBucket[]): string | undefined {
    const name = names.find((each) => this.bucketSums.get(each) !== other.bucketSums.get(each));
    return name && `bucket ${name} differs`;
  }

  private bucketReader(state: State, bucket: SmallBucket, member: MemberOptions): Reader {
    const ttlMin = Math.max(COMPARED_TTL_SECONDS_MIN, leaseTtlSecondsMin(member));
    // Before 3.6, a feature gate of each member decides whether checkpoints are stored.
    const hasCheckpoints = isAtLeast36(state.membership.clusterVersion());
    const comparable = (value: Uint8Array): Uint8Array => {
      if (bucket !== 'lease') return value;
      const { id, ttl, remainingTtl } = decodeLease(value);
      const remaining = hasCheckpoints ? remainingTtl : 0;
      return encodeLease({ id, ttl: Math.max(ttl, ttlMin), remainingTtl: remaining });
    };
    let from = '';
    return (pastBudget) => {
      let isOver = false;
      state.backend.scan(bucket, from, undefined, (key, value) => {
        from = `${key}\0`;
        const sum = crc32c(this.bucketSums.get(bucket) ?? 0, fromLatin1(from));
        this.bucketSums.set(bucket, crc32c(sum, comparable(value)));
        isOver = pastBudget();
        return !isOver;
      });
      return !isOver;
    };
  }

  private recordReader({ backend }: State, index: KeyIndex): Reader {
    const source = { backend, index, fields: new KeyValueFields() };
    const compacted = Math.min(this.compactRevision, this.revision);
    let from = { main: 0, sub: 0 };
    return (pastBudget) => {
      const slice = new Slice(pastBudget);
      let isOver = false;
      const visit = (
        main: number,
        sub: number,
        isTombstone: boolean,
        record: Uint8Array,
      ): boolean => {
        from = { main, sub: sub + 1 };
        const isKey = !isTombstone && record.length > 0;
        if (main > compacted || (isKey && isNamed(source, record, compacted, { main, sub }))) {
          this.recordRevisions.set(this.recordCount, main);
          this.recordSums.set(this.recordCount++, crc32c(sub, record));
        }
        isOver = slice.isOverWith(VISITS_PER_RECORD, record.length);
        return !isOver;
      };
      backend.scanRevisions(from, undefined, visit, true);
      return !isOver;
    };
  }
}
