// etcdserverpb.KV: Range, RangeStream, Put, DeleteRange, Txn, Compact.
//
// Writes: decode, space quota, field checks, then the request's own bytes are proposed; the answer
// is made from what their apply says. Reads: field checks, the linearizable barrier unless the
// client wants local data, then the store. The order of the checks is etcd's: space before fields.
// Source: etcd server/etcdserver/api/v3rpc/{key,quota}.go, server/etcdserver/v3_server.go.

import { type Identity, NOBODY } from '../../auth/identity.js';
import { Arena } from '../../base/arena.js';
import { fail } from '../../base/assert.js';
import { sizeOf } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import type { DeleteResult, ResponseOptions, TxnResult } from '../../mvcc/answers.js';
import { translateRecord } from '../../mvcc/record-translation.js';
import type { RangeStreamMessage } from '../../mvcc/range-stream.js';
import {
  encodeDeleteRangeResponse,
  encodePutResponse,
  encodeRangeResponse,
  encodeRangeStreamResponse,
  encodeTxnResponse,
  encodeWithTail,
} from '../../mvcc/response.js';
import type { RangeAnswer, Store } from '../../mvcc/store.js';
import { isReadOnlyTxn } from '../../mvcc/transaction.js';
import type { ServerCall } from '../../rpc/server-call.js';
import { type Refusal, txnRefusal } from '../../server/state/access.js';
import type { Applied, CompactionApplied } from '../../server/state/applied.js';
import { closedBy } from '../../server/state/apply-kv.js';
import { putCostBytes, txnCostBytes } from '../../server/state/quota.js';
import { READONLY_TXN } from '../../server/metrics/request-names.js';
import {
  type CompactionRequest,
  decodePutRequest,
  decodeTxnRequest,
  type DeleteRangeRequest,
  encodeTxnRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { answer, endWithCall, goOnIfRoom } from './answers.js';
import { callerRefusal, hasAged, identityOf, writeFor, userOf } from './callers.js';
import { putsAfterOpenDelete } from './duplicate-keys.js';
import type { Handlers } from './handlers.js';
import { headerOnly } from './headers.js';
import {
  keysAttributes,
  keyText,
  rangeAttributes,
  txnAttributes,
  writeTraced,
} from './traced-work.js';
import {
  discardedError,
  LargeReads,
  responseOfWrite,
  tailOptions,
  unsendableError,
} from './large-responses.js';
import { addProbes, removeProbes } from '../range-probes.js';
import { placePartOf, txnRecordsBytes } from '../response-estimate.js';
import { scanRefusal } from './txn-scans.js';
import { validateDeleteRange, validatePut, validateRange, validateTxn } from './validate.js';
import type { KvServer } from '../server-views.js';
import { noteResult, withRequest } from './slow-requests.js';
import type { ColdRecords } from '../../mvcc/cold-records.js';

const PUT_AFTER_OPEN_DELETE = etcdError(
  Code.invalidArgument,
  `${Errors.duplicateKey.message}: a put follows a delete from a key onwards, which corrupts Go etcd members, and not every member is known to be etcd-ts`,
);

/** A tail reads its first page once it is sent, so it waits at the gate. A larger head must count as unread. */
const WAITING_HEAD_BYTES_MAX = 65_536;

/** Estimates the size of the records that a write returns. */
type Measure = (store: Store) => number;

export function kvHandlers(server: KvServer): Handlers<'KV'> {
  server.requests.times.describe = (fields, call) =>
    withRequest(fields, call, userOf(server, call));
  const kv = new KvService(server);
  return {
    'KV.Range': { run: (call, request) => kv.range(call, request), isLight: true },
    'KV.DeleteRange': (call, request, bytes) => kv.deleteRange(call, request, bytes),
    'KV.Txn': (call, request, bytes) => kv.txn(call, request, bytes),
    'KV.Compact': (call, request, bytes) => kv.compact(call, request, bytes),
    'KV.Put': {
      run: (call, request, bytes) => kv.put(call, request, bytes),
      refuses: (call) => kv.refusesPut(call),
    },
    'KV.RangeStream': (call, request) => kv.rangeStream(call, request),
  };
}

/**
 * A member that forwards such a Txn and cannot apply it would fail the call, and keep renewing the lease of
 * its key. A linearizable read first shows that it still applies entries.
 */
function mayTakeLock({ success }: TxnRequest): boolean {
  return success.some(({ requestPut }) => Boolean(requestPut?.lease));
}

class KvService {
  private readonly server: KvServer;
  /** Small responses are cut from blocks: an array of its own costs more than its bytes. */
  private readonly arena = new Arena();
  private readonly largeReads: LargeReads;

  constructor(server: KvServer) {
    this.server = server;
    this.largeReads = new LargeReads(server);
  }

  /** HOT: bench/load range. */
  range(call: ServerCall, request: RangeRequest): void {
    const refusal = validateRange(request);
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    call.trace?.begin('range', { ...rangeAttributes(request), keys_only: request.keysOnly });
    const { times } = this.server.requests;
    const sinceUs = times.nowUs();
    if (request.serializable) {
      this.server.onLocalReader();
      this.readRange(request, call, sinceUs);
      return;
    }
    this.server.read((refusal) => {
      if (refusal !== undefined) {
        times.ended(RequestKind.range, false, sinceUs, call.origin);
        call.fail(refusal);
      } else if (!call.isOver()) this.readRange(request, call, sinceUs);
    });
  }

  /**
   * Where large answers wait for the client to read on, a small one still passes. Who reads is
   * looked at behind all waiting, which is as long as the client likes and does not count as ours.
   */
  private readRange(
    request: RangeRequest,
    call: ServerCall,
    sinceUs: number,
    isFetched = false,
  ): void {
    const { store } = this.server.state;
    const { times } = this.server.requests;
    const { largeReads } = this;
    if (!call.hasRoom() && !call.hasRoom(store.recordBytes(request))) {
      largeReads.release(call);
      call.whenRoom(() => this.readRange(request, call, times.nowUs()));
      return;
    }
    const who = this.readerOfKeys(request, call);
    if (who === undefined) {
      largeReads.release(call);
      times.ended(RequestKind.range, false, sinceUs, call.origin);
      return;
    }
    const cold = isFetched ? undefined : store.coldRecords()?.addRange(request);
    if (cold?.isEmpty === false) {
      this.afterFetch(cold, call, () => this.readRange(request, call, sinceUs, true));
      return;
    }
    const beganUs = times.nowUs();
    const isSingle = request.rangeEnd === '' && call.space === undefined;
    const attempt = isSingle
      ? undefined
      : largeReads.begin(call, () => this.readRange(request, call, sinceUs));
    if (!isSingle && attempt === undefined) return;
    const respond = (result: RangeAnswer | EtcdError): void => {
      const mustWait =
        !isEtcdError(result) && (result.tail ? !largeReads.allowsTail(call) : result.isDiscarded);
      largeReads.release(call);
      if (mustWait) {
        result.tail?.cancel();
        attempt?.retryOrFail();
        return;
      }
      times.rangeRead(!isEtcdError(result), beganUs);
      times.ended(RequestKind.range, !isEtcdError(result), sinceUs, call.origin);
      if (hasAged(this.server, who)) {
        if (!isEtcdError(result)) result.tail?.cancel();
        call.fail(Errors.authOldRevision);
      } else if (isEtcdError(result)) call.fail(result);
      else {
        // The tail's records follow `more` and `count`: protobuf allows fields in any order.
        const head = encodeRangeResponse(result, this.server.header(result.revision), this.arena);
        noteResult(call, result);
        call.respondChunks(head, result.tail);
      }
    };
    const work = store.range(request, respond, largeReads.headBytes(call), attempt);
    if (work !== undefined) {
      largeReads.goOnIfRoom(call, work, () => this.readRange(request, call, times.nowUs()));
    }
  }

  private afterFetch(records: ColdRecords, call: ServerCall, run: () => void): void {
    this.largeReads.release(call);
    const fetching = records.fetch(() => {
      if (!this.server.isRunning()) call.fail(Errors.stopped);
      else if (!call.isOver()) run();
    });
    endWithCall(call, fetching);
  }

  /** One barrier for the whole stream; its pages are all read at the revision of the first. */
  rangeStream(call: ServerCall, request: RangeRequest): void {
    const refusal = validateRange(request);
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    call.trace?.begin('range_streaming', rangeAttributes(request));
    this.afterBarrier(request.serializable, call, () => this.sendChunks(request, call));
  }

  /** HOT: bench/load put. Rejecting a put unread takes a third of the time that serving it does. */
  refusesPut({ source, deadlineUs }: ServerCall): EtcdError | undefined {
    const isLate = this.server.requests.proposals.admission.rejects(source, deadlineUs);
    return isLate ? Errors.tooManyRequests : undefined;
  }

  /** HOT: bench/load put. */
  put(call: ServerCall, request: PutRequest, bytes: Uint8Array): void {
    // Space before fields, as etcd's quota server stands in front of its KV server.
    if (!this.server.hasRoomFor(putCostBytes(request))) {
      this.refuseForSpace(call);
      return;
    }
    const refusal = validatePut(request);
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    call.trace?.begin('put', { key: keyText(request.key) });
    if (request.prevKv) {
      const measure: Measure = (store) => store.sampleBytes(request.key, '');
      this.proposeForValues(RequestKind.put, call, bytes, measure);
    } else this.propose(RequestKind.put, call, bytes);
  }

  /** No quota: a full member must be able to become emptier. */
  deleteRange(call: ServerCall, request: DeleteRangeRequest, bytes: Uint8Array): void {
    const refusal = validateDeleteRange(request);
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    call.trace?.begin('delete_range', keysAttributes(request));
    if (request.prevKv) {
      const measure: Measure = (store) => store.sampleBytes(request.key, request.rangeEnd);
      this.proposeForValues(RequestKind.deleteRange, call, bytes, measure);
    } else this.propose(RequestKind.deleteRange, call, bytes);
  }

  txn(call: ServerCall, request: TxnRequest, bytes: Uint8Array): void {
    if (!this.server.hasRoomFor(txnCostBytes(request))) {
      this.refuseForSpace(call);
      return;
    }
    const { txnOpsMax } = this.server.options;
    let refusal = validateTxn(request, txnOpsMax);
    if (refusal === undefined && !isReadOnlyTxn(request)) {
      refusal = scanRefusal(request, this.server.state.store, txnOpsMax, call.space !== undefined);
    }
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    call.trace?.begin('txn', txnAttributes(request));
    if (isReadOnlyTxn(request)) this.readOnlyTxn(request, call);
    else if (this.server.availability.isStorageDelayed && mayTakeLock(request))
      this.afterBarrier(false, call, () => this.writeTxn(request, call, bytes));
    else this.writeTxn(request, call, bytes);
  }

  private writeTxn(request: TxnRequest, call: ServerCall, bytes: Uint8Array): void {
    if (!putsAfterOpenDelete(request)) this.proposeTxn(request, call, bytes);
    else {
      this.server.administration.implementations.check((areAllEtcdTs) => {
        if (areAllEtcdTs) this.proposeTxn(request, call, bytes);
        else call.fail(PUT_AFTER_OPEN_DELETE);
      });
    }
  }

  private proposeTxn(request: TxnRequest, call: ServerCall, bytes: Uint8Array): void {
    const probed = addProbes(request, this.server.state);
    const measure: Measure = (store) => txnRecordsBytes(request, store);
    if (probed)
      this.proposeForValues(RequestKind.txn, call, encodeTxnRequest(probed), measure, request);
    else if (returnsValues(request)) this.proposeForValues(RequestKind.txn, call, bytes, measure);
    else this.propose(RequestKind.txn, call, bytes);
  }

  /** `physical` waits until the records are gone, not only until reads are refused. */
  compact(call: ServerCall, request: CompactionRequest, bytes: Uint8Array): void {
    const refusal = callerRefusal(this.server, call);
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    const { physical, revision } = request;
    call.trace?.begin('compact', { is_physical: physical, rev: revision });
    const proposal = { kind: RequestKind.compaction, bytes, deadlineUs: call.deadlineUs };
    writeTraced(this.server, call, proposal, (outcome) => {
      if (isEtcdError(outcome)) {
        call.fail(outcome);
        return;
      }
      if (outcome.kind !== 'compaction') fail('a compaction must return a compaction result');
      if (physical) outcome.whenFinished(() => this.replyCompaction(outcome, call));
      else this.replyCompaction(outcome, call);
    });
  }

  /** A refused compaction is answered when it was applied, like any other. */
  private replyCompaction(outcome: CompactionApplied, call: ServerCall): void {
    const server = this.server;
    if (outcome.refusal !== undefined) call.fail(outcome.refusal);
    else answer(call, headerOnly(server.header(server.state.store.currentRevision)));
  }

  /** A write whose answer may be large: nothing is proposed before there is room for it. */
  private proposeForValues(
    kind: number,
    call: ServerCall,
    bytes: Uint8Array,
    measure: Measure,
    unprobed?: TxnRequest,
  ): void {
    const { state, options } = this.server;
    const part = placePartOf(measure(state.store), bytes.length);
    if (call.reserve('write', part))
      this.propose(kind, call, bytes, responseOfWrite(call, options, part), unprobed);
    else call.whenRoom(() => this.proposeForValues(kind, call, bytes, measure, unprobed));
  }

  private propose(
    kind: number,
    call: ServerCall,
    bytes: Uint8Array,
    response?: ResponseOptions,
    unprobed?: TxnRequest,
  ): void {
    writeFor(this.server, call, { kind, bytes, response }, (outcome) => {
      if (outcome === Errors.userEmpty) call.fail(this.refusalOfStranger(kind, bytes));
      else if (isEtcdError(outcome)) call.fail(outcome);
      else this.respond(outcome, call, unprobed);
    });
  }

  /** Where his request would be applied, alarms come before the question who he is. */
  private refusalOfStranger(kind: number, bytes: Uint8Array): EtcdError {
    let costBytes = 0;
    if (kind === RequestKind.put) costBytes = putCostBytes(decodePutRequest(bytes));
    if (kind === RequestKind.txn) costBytes = txnCostBytes(decodeTxnRequest(bytes));
    return closedBy(this.server.state, { costBytes }) ?? Errors.userEmpty;
  }

  private respond(outcome: Applied, call: ServerCall, unprobed: TxnRequest | undefined): void {
    if (outcome.kind === 'put') {
      const prevKv = outcome.prevKv && call.space && translateRecord(call.space, outcome.prevKv);
      const result = prevKv === undefined ? outcome : { ...outcome, prevKv };
      answer(call, encodePutResponse(result, this.server.header(outcome.revision), this.arena));
    } else if (outcome.kind === 'delete-range') this.respondWithRecords(outcome, call);
    else if (outcome.kind !== 'txn') fail('a key-value request must return a key-value result');
    else if (outcome.isDiscarded) call.fail(discardedError(outcome, this.server.options));
    else this.respondWithRecords(unprobed ? removeProbes(outcome, unprobed) : outcome, call);
  }

  private respondWithRecords(result: DeleteResult | TxnResult, call: ServerCall): void {
    const header = this.server.header(result.revision);
    noteResult(call, result);
    if (result.openTail === undefined) {
      const chunks =
        result.kind === 'txn'
          ? encodeTxnResponse(result, header, this.arena)
          : encodeDeleteRangeResponse(result, header, this.arena);
      answer(call, unsendableError(result, sizeOf(chunks)) ?? chunks);
      return;
    }
    const { head, parts } = encodeWithTail(result, header);
    const tail = result.openTail(parts, tailOptions(call));
    const error = unsendableError(result, sizeOf(head) + tail.sizeBytes);
    if (error !== undefined) {
      tail.cancel();
      call.fail(error);
    } else if (call.isOver() || call.hasRoom() || sizeOf(head) > WAITING_HEAD_BYTES_MAX) {
      call.respondChunks(head, tail);
    } else {
      endWithCall(call, tail);
      call.whenRoom(() => call.respondChunks(head, tail));
    }
  }

  /** A transaction without operations is read like any other: the real server skips the barrier. */
  private readOnlyTxn(request: TxnRequest, call: ServerCall): void {
    const isLocal = isSerializable(request) && hasOperations(request);
    this.afterBarrier(isLocal, call, () => this.readTxn(request, call));
  }

  private readTxn(request: TxnRequest, call: ServerCall, isFetched = false): void {
    const { largeReads } = this;
    const again = (): void => this.readTxn(request, call, isFetched);
    if (!call.hasRoom()) {
      largeReads.release(call);
      call.whenRoom(again);
      return;
    }
    const { state } = this.server;
    const refusal = (reader: Identity): Refusal => txnRefusal(state, reader, request);
    const who = state.auth.isEnabled ? this.reader(call, refusal) : NOBODY;
    if (who === undefined) {
      largeReads.release(call);
      return;
    }
    const cold = isFetched ? undefined : state.store.coldRecords()?.addTxn(request);
    if (cold?.isEmpty === false) {
      this.afterFetch(cold, call, () => this.readTxn(request, call, true));
      return;
    }
    const { times } = this.server.requests;
    const sinceUs = times.nowUs();
    const attempt = largeReads.begin(call, again);
    if (attempt === undefined) return;
    const respond = (result: TxnResult | EtcdError): void => {
      times.ended(READONLY_TXN, !isEtcdError(result), sinceUs, call.origin);
      largeReads.release(call);
      if (hasAged(this.server, who)) call.fail(Errors.authOldRevision);
      else if (isEtcdError(result)) call.fail(result);
      else if (result.isDiscarded) attempt.retryOrFail();
      else {
        noteResult(call, result);
        answer(call, encodeTxnResponse(result, this.server.header(result.revision), this.arena));
      }
    };
    const work = state.store.readOnlyTxn(request, respond, attempt);
    if (work !== undefined) largeReads.goOnIfRoom(call, work, again);
  }

  private afterBarrier(isLocal: boolean, call: ServerCall, run: () => void): void {
    if (isLocal) {
      this.server.onLocalReader();
      run();
      return;
    }
    this.server.read((refusal) => {
      if (refusal !== undefined) call.fail(refusal);
      else if (!call.isOver()) run();
    });
  }

  /** HOT: bench/load range. undefined: refused. */
  private readerOfKeys({ key, rangeEnd }: RangeRequest, call: ServerCall): Identity | undefined {
    const { auth } = this.server.state;
    if (!auth.isEnabled) return NOBODY;
    return this.reader(call, (who) => auth.keyRefusal(who, 'read', key, rangeEnd));
  }

  /** Who reads is looked at behind the barrier, and once more behind the read (`hasAged`). */
  private reader(call: ServerCall, refusalOf: (who: Identity) => Refusal): Identity | undefined {
    const who = identityOf(this.server, call);
    const refusal = isEtcdError(who) ? who : refusalOf(who);
    if (refusal === undefined && !isEtcdError(who)) return who;
    if (refusal !== undefined) call.fail(refusal);
    return undefined;
  }

  /**
   * The alarm first, so that the cluster is closed for writes when the client hears of it. A
   * stranger cannot close it.
   */
  private refuseForSpace(call: ServerCall): void {
    const refusal = callerRefusal(this.server, call, 'user');
    if (refusal !== undefined) call.fail(refusal);
    else this.server.raiseNoSpace(() => call.fail(Errors.noSpace));
  }

  /**
   * One message after the other; when much of it waits for the client, the next one waits too. Who
   * reads is looked at until the first one pins the revision; then it ends if users change. A token
   * that a program has signed for a later revision gets its keys, and at the end the refusal, as
   * with etcd.
   */
  private sendChunks(request: RangeRequest, call: ServerCall): void {
    const server = this.server;
    const { requestBytesMax } = server.options;
    const response = this.largeReads.openStream(call);
    const source = server.state.store.rangeStream(request, requestBytesMax, response);
    const usersNow = (): number => server.state.auth.revision;
    let hasBegun = false;
    let who: Identity | undefined;
    let usersAsOf = 0;
    const { times } = server.requests;
    let askedUs = 0;
    const next = (): void => {
      if (call.isOver()) return;
      if (!call.hasRoom()) {
        call.whenRoom(next);
        return;
      }
      if (!hasBegun) {
        who = this.readerOfKeys(request, call);
        usersAsOf = usersNow();
      }
      if (who === undefined) return;
      if (usersNow() !== usersAsOf && hasAged(server, who)) call.fail(Errors.authOldRevision);
      else {
        askedUs = times.nowUs();
        goOnIfRoom(call, source.next(send), next);
      }
    };
    const send = (message: RangeStreamMessage | EtcdError): void => {
      hasBegun = true;
      times.rangeRead(!isEtcdError(message), askedUs);
      if (isEtcdError(message)) {
        call.fail(message);
        return;
      }
      const { result, last } = message;
      const header = last ? server.header(result.revision) : undefined;
      const hasRoom = call.sendChunks(encodeRangeStreamResponse(result, header));
      if (last && who !== undefined && hasAged(server, who)) call.fail(Errors.authOldRevision);
      else if (last) call.finish(Code.ok, '');
      else if (hasRoom) server.host.timers.endOfTurn(next);
    };
    // Sent on at the end of the turn while there is room; else when the client has read.
    call.onDrain(next);
    next();
  }
}

/** Whether a transaction may answer with records; nested ones are not looked into. */
function returnsValues(request: TxnRequest): boolean {
  return request.success.some(returnsValue) || request.failure.some(returnsValue);
}

function returnsValue(operation: RequestOp): boolean {
  const { requestPut, requestDeleteRange } = operation;
  if (requestPut !== undefined) return requestPut.prevKv;
  return requestDeleteRange === undefined || requestDeleteRange.prevKv;
}

function hasOperations(request: TxnRequest): boolean {
  return request.success.length > 0 || request.failure.length > 0;
}

/** A transaction may skip the barrier only if all its ranges may. */
function isSerializable(request: TxnRequest): boolean {
  for (const one of request.success) if (one.requestRange?.serializable !== true) return false;
  for (const one of request.failure) if (one.requestRange?.serializable !== true) return false;
  return true;
}
