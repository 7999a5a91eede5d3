// Is the history of one member one that a single store could have given, each request at some
// moment between its call and its answer?
//
// In general that is a search. etcd's revisions and the member's publications make it a walk:
//
//   1. order     an answer before a call means a revision not behind it
//   2. replay    the revisions from 2 upwards: each belongs to exactly one request, answered with
//                that revision or of unknown outcome; on the model it must change just what was
//                published, and answer just what was answered
//   3. reads     whatever wrote nothing is worked out on the model at its header's revision
//   4. refusals  compacted and future revisions were refused rightly, and never answered wrongly
//   5. hashes    HashKV is the checksum of the model's records
//
// A publication only tells which of the open requests fills a gap; that it is true is what 2
// checks.

import { assert } from '../../base/assert.js';
import { Code, Errors } from '../../base/errors.js';
import type { ResponseHeader } from '../../wire/gen/etcdserverpb.js';
import { hasWritten, samePublication, sameResponse } from './answers.js';
import {
  describeOutcome,
  describeRequest,
  type History,
  type Operation,
  type PublishedRevision,
  type Request,
  type Response,
} from './history.js';
import { Model } from './model.js';
import { hashOf } from './model-hash.js';
import { evaluate } from './model-txn.js';
import { revisionsAsked, revisionsRead } from './revisions-asked.js';
import { demand, violation } from '../violation.js';

/** An answered request with the revision that its header names. */
interface Placed {
  readonly operation: Operation;
  readonly response: Response;
  readonly revision: number;
  readonly wrote: boolean;
}

type KvRequest = Extract<Request, { kind: 'range' | 'put' | 'delete-range' | 'txn' }>;

const ABOUT_RIGHTS: ReadonlySet<string> = new Set(
  [Errors.permissionDenied, Errors.invalidAuthToken, Errors.userEmpty, Errors.authOldRevision].map(
    ({ message }) => message,
  ),
);

/** Throws a Violation; returns the model with the whole history in it. */
export function judge(history: History): Model {
  return new Judge(history).run();
}

class Judge {
  private readonly history: History;
  private readonly model = new Model();
  private readonly placed: Placed[];
  /** Requests of unknown outcome that have not been found in the history yet. */
  private readonly open: Set<Operation>;
  private readonly compactions: readonly Operation[];
  private readonly lastRevision: number;

  constructor(history: History) {
    this.history = history;
    this.placed = history.operations.map(placedOf).filter((each) => each !== undefined);
    this.open = new Set(history.operations.filter(({ outcome }) => outcome.kind === 'unknown'));
    this.compactions = history.operations.filter(({ request }) => request.kind === 'compaction');
    this.lastRevision = 1 + history.published.size;
  }

  run(): Model {
    this.checkOrder();
    this.replay();
    for (const placed of this.placed) this.checkPlaced(placed);
    for (const operation of this.history.operations) {
      if (operation.outcome.kind === 'refused') this.checkRefusal(operation);
    }
    return this.model;
  }

  // ------------------------------------------------------------------------------------ order

  /** Two pointers: requests by call, and behind them those that were answered before that call. */
  private checkOrder(): void {
    const byAnswer = this.placed.toSorted(
      (a, b) => a.operation.answeredAt - b.operation.answeredAt,
    );
    let newest: Placed | undefined;
    let next = 0;
    for (const later of this.placed) {
      for (; ; next++) {
        const earlier = byAnswer[next];
        if (earlier === undefined) break;
        if (earlier.operation.answeredAt > later.operation.calledAt) break;
        if (newest === undefined || earlier.revision > newest.revision) newest = earlier;
      }
      if (newest === undefined || mayBeOld(later.operation.request)) continue;
      const isBehind = later.wrote
        ? later.revision <= newest.revision
        : later.revision < newest.revision;
      if (isBehind) {
        violation(
          `an answer is older than one given before its call: ${describe(later.operation)}` +
            ` after ${describe(newest.operation)}`,
        );
      }
    }
  }

  // ------------------------------------------------------------------------------------ replay

  private replay(): void {
    const writes = this.writesByRevision();
    for (let revision = 2; revision <= this.lastRevision; revision++) {
      const published = this.history.published.get(revision);
      if (published === undefined) violation(`revision ${revision} was never published`);
      const write = writes.get(revision);
      if (write === undefined) this.fillGap(revision, published);
      else this.replayWrite(write, published);
    }
  }

  private writesByRevision(): Map<number, Placed> {
    const writes = new Map<number, Placed>();
    for (const placed of this.placed) {
      if (!placed.wrote) continue;
      const { revision, operation } = placed;
      const other = writes.get(revision);
      if (other !== undefined) {
        violation(
          `two writes have one revision: ${describe(operation)}, ${describe(other.operation)}`,
        );
      }
      if (revision > this.lastRevision) violation(`not published: ${describe(operation)}`);
      writes.set(revision, placed);
    }
    return writes;
  }

  private replayWrite({ operation, response, revision }: Placed, at: PublishedRevision): void {
    const isWithin = operation.calledAt < at.at && at.at < operation.answeredAt;
    if (!isWithin) violation(`published outside of its call: ${describe(operation)}`);
    const request = operation.request as KvRequest;
    const evaluation = evaluate(request, this.model.at(revision - 1), revision - 1);
    if (evaluation === undefined || !sameResponse(response, evaluation.response)) {
      violation(`a write answers what it cannot: ${describe(operation)}`);
    }
    if (!samePublication(at.changes, evaluation.changes)) {
      violation(`a write changed something else: ${describe(operation)}`);
    }
    this.model.commit(evaluation.changes);
  }

  /** One of the open requests was this revision; of equal ones the one whose time ends first. */
  private fillGap(revision: number, published: PublishedRevision): void {
    const before = this.model.at(revision - 1);
    let found: { operation: Operation; changes: Parameters<Model['commit']>[0] } | undefined;
    for (const operation of this.open) {
      if (!isWrite(operation.request) || !this.mayHaveTakenEffect(operation, published)) continue;
      if (found !== undefined && found.operation.endBoot <= operation.endBoot) continue;
      const evaluation = evaluate(operation.request, before, revision - 1);
      if (evaluation === undefined || evaluation.changes.length === 0) continue;
      if (!samePublication(published.changes, evaluation.changes)) continue;
      found = { operation, changes: evaluation.changes };
    }
    if (found === undefined) {
      violation(`nobody can have written revision ${revision} (${describeChanges(published)})`);
    }
    this.open.delete(found.operation);
    this.model.commit(found.changes);
  }

  /**
   * After its call; and not in a boot behind one that began to serve when it was over: what the log
   * held of it was applied before that.
   */
  private mayHaveTakenEffect(operation: Operation, published: PublishedRevision): boolean {
    if (published.at < operation.calledAt || published.boot < operation.boot) return false;
    for (let boot = operation.endBoot + 1; boot <= published.boot; boot++) {
      const servedAt = this.history.servedAt.get(boot);
      if (servedAt !== undefined && servedAt < published.at) return false;
    }
    return true;
  }

  // ------------------------------------------------------------------------------------ reads

  private checkPlaced(placed: Placed): void {
    const { operation, response, revision, wrote } = placed;
    const { request } = operation;
    const newest = this.newestAt(operation.answeredAt);
    if (revision > newest) violation(`an answer from the future: ${describe(operation)}`);
    for (const read of revisionsRead(request, response)) this.checkReadable(operation, read);
    if (request.kind === 'compaction') this.checkCompaction(operation, request.message.revision);
    else if (request.kind === 'hash-kv') this.checkHash(placed);
    else if (!wrote) this.checkRead(placed, request);
  }

  private checkRead({ operation, response, revision }: Placed, request: KvRequest): void {
    const shown = request.kind === 'range' ? request.message.revision : 0;
    const seen = shown > 0 ? shown : revision;
    const evaluation = evaluate(request, this.model.at(seen), seen);
    if (evaluation !== undefined && sameResponse(response, evaluation.response)) return;
    const expected = evaluation === undefined ? 'a refusal' : evaluation.response.message;
    violation(
      `a read at revision ${seen} sees something else: ${describe(operation)}, ` +
        `not ${JSON.stringify(expected, keysOnly)}`,
    );
  }

  /** A past revision was answered. */
  private checkReadable(operation: Operation, revision: number): void {
    const { calledAt, answeredAt } = operation;
    if (revision > this.newestAt(answeredAt)) violation(`read the future: ${describe(operation)}`);
    if (this.mayLag(operation)) return;
    const compaction = this.compactions.find(
      (each) => each.answeredAt < calledAt && hasSucceeded(each) && revisionOf(each) > revision,
    );
    if (compaction !== undefined) violation(`read what was compacted: ${describe(operation)}`);
  }

  private checkCompaction(operation: Operation, revision: number): void {
    if (revision > this.newestAt(operation.answeredAt)) {
      violation(`compacted the future: ${describe(operation)}`);
    }
    const earlier = this.compactions.find(
      (each) =>
        each.answeredAt < operation.calledAt && hasSucceeded(each) && revisionOf(each) >= revision,
    );
    if (earlier !== undefined) violation(`compacted twice: ${describe(operation)}`);
  }

  private checkHash({ operation, response, revision }: Placed): void {
    assert(response.kind === 'hash-kv' && operation.request.kind === 'hash-kv', 'a hash');
    const { hash, compactRevision, hashRevision } = response.message;
    const asked = operation.request.message.revision;
    if (hashRevision !== (asked > 0 ? asked : revision)) {
      violation(`a hash of another revision: ${describe(operation)}`);
    }
    const expected = hashOf(this.model, hashRevision, compactRevision);
    if (expected !== undefined && expected !== hash) {
      violation(`a hash differs: ${describe(operation)}, not ${expected}`);
    }
  }

  // ---------------------------------------------------------------------------------- refusals

  private checkRefusal(operation: Operation): void {
    const { request, outcome } = operation;
    assert(outcome.kind === 'refused', 'a refusal');
    if (outcome.message === Errors.tooManyRequests.message) return;
    if (this.history.areRightsJudged && ABOUT_RIGHTS.has(outcome.message)) return;
    if (outcome.code === Code.outOfRange) {
      const revisions = revisionsAsked(request);
      const isCompacted = outcome.message === Errors.compacted.message;
      if (revisions.length === 0) violation(`names no revision: ${describe(operation)}`);
      if (isCompacted) this.checkCompacted(operation, Math.min(...revisions));
      else this.checkFuture(operation, Math.max(...revisions));
    } else if (outcome.message === Errors.keyNotFound.message && request.kind === 'put') {
      this.checkMissing(operation, request.message.key);
    } else violation(`refused without reason: ${describe(operation)}`);
  }

  private checkCompacted(operation: Operation, revision: number): void {
    const isCompaction = operation.request.kind === 'compaction';
    const reason = this.compactions.find((each) => {
      if (each === operation || each.calledAt > operation.answeredAt) return false;
      if (each.outcome.kind === 'refused') return false;
      return isCompaction ? revisionOf(each) >= revision : revisionOf(each) > revision;
    });
    if (reason === undefined) violation(`nobody compacted that: ${describe(operation)}`);
  }

  private checkFuture(operation: Operation, revision: number): void {
    const known = this.newestAnsweredBefore(operation.calledAt);
    if (revision <= known && !this.mayLag(operation))
      violation(`not in the future: ${describe(operation)}`);
  }

  private checkMissing(operation: Operation, key: string): void {
    const last = this.newestAt(operation.answeredAt);
    for (let at = this.newestAnsweredBefore(operation.calledAt); at <= last; at++) {
      if (this.model.at(at).stateOf(key) === undefined) return;
    }
    violation(`the key was there: ${describe(operation)}`);
  }

  /** Answered by one of several members, from what it had. */
  private mayLag({ request }: Operation): boolean {
    return this.history.isReplicated && mayBeOld(request);
  }

  /** The newest revision that was published before a moment. */
  private newestAt(at: number): number {
    const { published } = this.history;
    let newest = 1;
    let end = this.lastRevision + 1;
    // They were published in order.
    while (end - newest > 1) {
      const middle = (newest + end) >>> 1;
      if ((published.get(middle)?.at ?? 0) < at) newest = middle;
      else end = middle;
    }
    return newest;
  }

  private newestAnsweredBefore(at: number): number {
    let newest = 1;
    for (const { operation, revision } of this.placed) {
      if (operation.answeredAt < at) newest = Math.max(newest, revision);
    }
    return newest;
  }
}

function placedOf(operation: Operation): Placed | undefined {
  const { outcome } = operation;
  if (outcome.kind !== 'answer') return undefined;
  const { response } = outcome;
  const header: ResponseHeader | undefined = response.message.header;
  demand(header !== undefined, 'an answer has a header');
  return { operation, response, revision: header.revision, wrote: hasWritten(response) };
}

function isWrite(request: Request): request is KvRequest {
  return request.kind === 'put' || request.kind === 'delete-range' || request.kind === 'txn';
}

/** A member answers these from what it has. */
function mayBeOld(request: Request): boolean {
  return (request.kind === 'range' && request.message.serializable) || request.kind === 'hash-kv';
}

function hasSucceeded({ outcome }: Operation): boolean {
  return outcome.kind === 'answer';
}

function revisionOf({ request }: Operation): number {
  return request.kind === 'compaction' ? request.message.revision : 0;
}

function describe(operation: Operation): string {
  const { client, request, outcome } = operation;
  return `[${client}: ${describeRequest(request)} → ${describeOutcome(outcome)}]`;
}

function describeChanges({ changes }: PublishedRevision): string {
  return changes.map(({ key, tombstone }) => `${tombstone ? 'delete' : 'put'} ${key}`).join(', ');
}

/** Values are left out: keys and revisions tell enough. */
function keysOnly(key: string, value: unknown): unknown {
  if (key === 'value' || value === undefined) return undefined;
  return typeof value === 'bigint' ? value.toString(16) : value;
}
