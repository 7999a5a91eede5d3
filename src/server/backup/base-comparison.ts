// Compares a base snapshot with what the archive itself predicts: an earlier base plus the changes.
//
// A base's checksum covers whatever the uploader's disk returned, and bbolt pages have none. The changes
// come from the Raft log and never pass through that database, so they are independent evidence. That
// also holds for a single-member cluster, and for bases of any release.

import { BackupError, type StoreDone } from '../../host/object-store.js';
import type { HashKvResult } from '../../mvcc/hash.js';
import type { Base } from '../../storage/archive/names.js';
import { isDamage } from '../../storage/archive/object-reading.js';
import type { Anchor } from '../../storage/archive/retention.js';
import type { ScratchDatabase } from './scratch-database.js';
import type { StateSummary } from './state-summary.js';

/** The result for a base that passes the checks of a boot. */
export type Comparison = { readonly hash: HashKvResult } & (
  | { readonly kind: 'equal' }
  /** Nothing contradicts it, but it has no readable reference, or a gap lies between the two. */
  | { readonly kind: 'plausible' }
  | {
      readonly kind: 'different';
      readonly reference: Base;
      readonly problem: string;
      readonly isOnlyInKeys: boolean;
    }
);

interface Subject {
  readonly base: Base;
  readonly summary: StateSummary;
  readonly hash: HashKvResult;
}

/**
 * Uses the last of `references` that can be read. An error of kind `unsound`, or one that `isDamage`,
 * concerns `base`. After any other error the result is unknown.
 */
export function compareBase(
  scratch: ScratchDatabase,
  base: Base,
  references: readonly Anchor[],
  done: StoreDone<Comparison>,
): void {
  const finish: StoreDone<Comparison> = (result) => scratch.clear(() => done(result));
  const earlier = references.filter(
    (each) => each.base.name !== base.name && each.base.index <= base.index,
  );
  describe(scratch, base, (subject) =>
    subject instanceof BackupError
      ? finish(subject)
      : compareAny(scratch, subject, earlier, finish),
  );
}

function describe(scratch: ScratchDatabase, base: Base, done: StoreDone<Subject>): void {
  scratch.load(base, (copy) => {
    if (copy instanceof BackupError) return done(copy);
    copy.summarize(-1, (summary) => {
      if (summary instanceof BackupError) return done(summary);
      copy.run<HashKvResult>(
        (finish) => copy.state.store.hashNewest(finish),
        (hash) => done(hash instanceof BackupError ? hash : { base, summary, hash }),
      );
    });
  });
}

function compareAny(
  scratch: ScratchDatabase,
  subject: Subject,
  references: Anchor[],
  done: StoreDone<Comparison>,
): void {
  const reference = references.pop();
  if (reference === undefined) done({ kind: 'plausible', hash: subject.hash });
  else {
    compareOne(scratch, subject, reference, (result) => {
      const isUnusable =
        result instanceof BackupError && (isDamage(result) || result.kind === 'unsound');
      if (isUnusable) compareAny(scratch, subject, references, done);
      else done(result);
    });
  }
}

function compareOne(
  scratch: ScratchDatabase,
  { base, summary, hash }: Subject,
  { timeline, base: reference }: Anchor,
  done: StoreDone<Comparison>,
): void {
  const resultOf = (expected: StateSummary, hasGap: boolean): Comparison => {
    const difference = hasGap
      ? summary.contradictionOf(expected)
      : summary.differenceFrom(expected);
    if (difference === undefined) return { kind: hasGap ? 'plausible' : 'equal', hash };
    const problem = `${base.name} does not match ${reference.name} and the changes after it: ${difference}`;
    const isOnlyInKeys = summary.hasSameBuckets(expected);
    return { kind: 'different', hash, reference, problem, isOnlyInKeys };
  };
  scratch.load(reference, (copy) => {
    if (copy instanceof BackupError) return done(copy);
    scratch.replay(timeline.id, reference, base.index, (index) => {
      // A failed replay does not make the reference unusable, so it must not be passed over.
      if (index instanceof BackupError) return done(new BackupError(index.message));
      const hasGap = index < base.index;
      copy.summarize(hasGap ? summary.compactRevision : -1, (expected) =>
        done(expected instanceof BackupError ? expected : resultOf(expected, hasGap)),
      );
    });
  });
}
