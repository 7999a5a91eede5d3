// Decides whether a base snapshot has the cluster's data. The result is verified, rejected, or an error
// if the check could not be made.
//
// The archive's own evidence comes first (base-comparison.ts). Where it is incomplete, or where the
// reference may be the damaged one, the members' HashKV at the base's revision decides.

import { isEtcdError } from '../base/errors.js';
import { sizeText } from '../base/quantities.js';
import { requestTimeoutMs } from '../config/member-options.js';
import { verificationShortfallBytes } from '../config/memory-budgets.js';
import { BackupError, type StoreDone } from '../host/object-store.js';
import type { HashKvResult } from '../mvcc/hash.js';
import type { AskPeer } from '../peer/ports.js';
import { type Base, dataBytesOf } from '../storage/archive/names.js';
import { isWithheld } from '../storage/archive/object-reading.js';
import type { Anchor } from '../storage/archive/retention.js';
import { askHashes } from '../server/maintenance/peer-hashes.js';
import { type Comparison, compareBase } from './base-comparison.js';
import { ScratchDatabase } from './scratch-database.js';
import type { BackedUpMember, BackupTarget } from './target.js';

export type Verification =
  | { readonly kind: 'verified' }
  | { readonly kind: 'rejected'; readonly problem: string };

/** A member that is unreachable, or has compacted since, has no vote. */
interface Votes {
  readonly members: number;
  readonly same: number;
  readonly different: number;
}

/** For an object that the target withholds. */
export function withAdvice({ message }: BackupError): BackupError {
  return new BackupError(`${message}; make that object readable, or delete it`);
}

export class BaseVerifier {
  private readonly member: BackedUpMember;
  private readonly askPeer: AskPeer;
  private readonly scratch: ScratchDatabase;
  private isClosed = false;

  constructor(member: BackedUpMember, { store, keyring }: BackupTarget, askPeer: AskPeer) {
    const { dataDir, walSegmentBytes, heartbeatIntervalMs, electionTimeoutMs } = member.options;
    this.member = member;
    this.askPeer = askPeer;
    this.scratch = new ScratchDatabase({
      ...{ host: member.host, store, keyring },
      // A boot removes files with this prefix.
      path: `${dataDir}/member/snap/tmp.backup`,
      settings: { heartbeatIntervalMs, electionTimeoutMs },
      reservedBytes: 2 * walSegmentBytes,
    });
  }

  /** `history` has the bases to compare with, in log order. After `close`, `done` is not called. */
  verify(base: Base, history: readonly Anchor[], done: StoreDone<Verification>): void {
    const shortage = this.lackOfMemory(base);
    if (shortage !== undefined) {
      done(shortage);
      return;
    }
    const earlier = history.filter((each) => each.base.index <= base.index);
    const references = earlier.filter((each) => each.base.verdict !== 'rejected');
    // A single member whose bases were all rejected has no other way to get a usable one.
    const hasEvidence = references.length > 0 || this.member.state.membership.members().length > 1;
    const followsRejection = hasEvidence && references.at(-1) !== earlier.at(-1);
    let withheld: BackupError | undefined;
    const maySkip = (error: BackupError): boolean => {
      if (!isWithheld(error)) return false;
      withheld ??= error;
      return true;
    };
    compareBase(this.scratch, base, { replayed: references, maySkip }, (result) => {
      if (this.isClosed) return;
      if (withheld !== undefined)
        this.member.log.warn('skipped an unreadable object of the backup', {
          error: withheld.message,
        });
      if (result instanceof BackupError)
        done(result.kind === 'unsound' ? { kind: 'rejected', problem: result.message } : result);
      else if (result.kind === 'equal') done({ kind: 'verified' });
      else
        this.poll(result.hash, (votes) => {
          // A verdict would let the withheld evidence expire, so only a majority can replace it.
          const isOpen = result.kind === 'plausible' && votes.same <= votes.members / 2;
          if (withheld !== undefined && isOpen) done(withAdvice(withheld));
          else done(this.decide(base, result, votes, followsRejection));
        });
    });
  }

  close(): void {
    this.isClosed = true;
    this.scratch.close();
  }

  lackOfMemory(base: Base): BackupError | undefined {
    const { options, state } = this.member;
    const sizes = {
      indexBytes: state.store.indexBytes,
      databaseBytes: state.backend.sizeBytes(),
      baseBytes: dataBytesOf(base),
    };
    const shortfallBytes = verificationShortfallBytes(options, sizes);
    if (shortfallBytes === 0) return undefined;
    // The caches take part of a higher limit.
    const wanted = sizeText(options.memoryLimitBytes + 2 * shortfallBytes);
    return new BackupError(
      `a second key index may not fit in the memory limit of ${sizeText(options.memoryLimitBytes)}; raise the limit to at least ${wanted}, or delete ${base.name} once a later base snapshot is verified`,
    );
  }

  private decide(
    base: Base,
    comparison: Comparison,
    votes: Votes,
    followsRejection: boolean,
  ): Verification {
    const { members, same, different } = votes;
    if (comparison.kind !== 'different') {
      // A gap hides some kinds of damage, so it must not clear a database that is known to have one.
      if (followsRejection && same <= members / 2) {
        const problem = `${base.name} follows a rejected base snapshot, cannot be compared with a verified one, and no majority of members confirms it`;
        return { kind: 'rejected', problem };
      }
      if (different === 0 || same > different) return { kind: 'verified' };
      const problem = `${base.name} has other keys than ${different} of ${members} members`;
      return { kind: 'rejected', problem };
    }
    const { problem, isOnlyInKeys } = comparison;
    if (!isOnlyInKeys || same < members) return { kind: 'rejected', problem };
    this.member.log.warn(
      'an earlier base snapshot of the backup has other keys than all members; restore only points after the new one',
      { error: problem },
    );
    return { kind: 'verified' };
  }

  private poll(
    { hash, compactRevision, hashRevision }: HashKvResult,
    done: (votes: Votes) => void,
  ): void {
    const { member } = this;
    const { log, clusterId, options, state } = member;
    const question = {
      askPeer: this.askPeer,
      log,
      clusterId,
      timeoutMs: requestTimeoutMs(options),
    };
    askHashes(question, { membership: state.membership, revision: hashRevision }, (peers) => {
      if (this.isClosed) return;
      const members = peers.length + 1;
      // A single member would only compare its database with itself.
      if (members === 1) return done({ members, same: 0, different: 0 });
      member.state.store.hashKv(hashRevision, (own) => {
        if (this.isClosed) return;
        const hashes = [...peers.map(({ answer }) => answer), isEtcdError(own) ? '' : own].flatMap(
          (each) =>
            typeof each !== 'string' && each.compactRevision === compactRevision ? each.hash : [],
        );
        const same = hashes.filter((each) => each === hash).length;
        done({ members, same, different: hashes.length - same });
      });
    });
  }
}
