// A place in a line: what locks and elections are made of, here and in the server's own services.
//
// Everybody puts a key `<prefix><lease in hex>` and whoever has the oldest is at the head; the others
// each wait for the key in front of theirs to go. A key lives as long as its lease, so the line
// closes over those that died. The key's create revision grows from head to head: it is the fence
// by which storage can refuse a head that was overtaken.
//
// After each wait the own key is looked at again: its lease may have ended meanwhile (etcd's own
// election forgets that). Joining may be repeated, since it makes the key only where there is none.
//
// Calls of the Lock and Election services with one lease share the key, and may run on different members.
// A cleanup can be delayed without limit, so the key belongs to the call that wrote it last: a call that
// finds the key writes it again, and only the owner may win or delete it. A call that takes over a key
// at the head never deletes it, because an earlier call may have won.
// Source: etcd client/v3/concurrency, whose keys and order these are.

import { bytesEqual } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import type { CallOptions, ClientCall, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import {
  decodeTxnResponse,
  encodeTxnRequest,
  FilterType,
  newCompare,
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type RangeRequest,
  type RangeResponse,
  type RequestOp,
  type ResponseHeader,
  type TxnRequest,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import { type CallPort, callWith, type Target } from '../calls/call-port.js';
import { watchDeletion } from './deletion-watch.js';
import { prefixEnd } from '../calls/keys.js';
import { readRange } from './read-range.js';
import { isTransient, persist } from '../calls/transient.js';
import type { ClientStatus } from '../calls/etcd-error.js';
import { watchOnce } from './next-event.js';
import type { LocalPlace, LocalWaiters } from './local-waiters.js';

const TXN: Target = { path: '/etcdserverpb.KV/Txn', isRepeatable: true };
/** Repeated here rather than by the connection, to report each attempt of unknown outcome. */
const JOIN: Target = { path: TXN.path, isRepeatable: false, failsFast: true, awaitsOutcome: true };
const CLEANUP: Target = { ...TXN, isCleanup: true };
const CREATE_REVISION = 1;
const MOD_REVISION = 2;
const SORT_BY_CREATION = 2;
const ASCEND = 1;
const DESCEND = 2;

const OK: GrpcStatus = { code: Code.ok, message: '' };
const CANCELED: GrpcStatus = { code: Code.canceled, message: 'context canceled' };
const EXPIRED: ClientStatus = {
  code: Code.unknown,
  reason: 'lockLost',
  message: 'mutex: session is expired',
};

export interface LineOptions {
  /** With its slash. */
  readonly prefix: string;
  /** The own key, if it is not named after the lease. Only keys under `prefix` block it. */
  readonly key?: string;
  /** How many contenders may hold at once; 1 by default. */
  readonly capacity?: number;
  /** The client's waiters for semaphores. Without them, each waiter watches the holders. */
  readonly localWaiters?: LocalWaiters;
  readonly lease: bigint;
  readonly value: Uint8Array;
  /** A key that is there already gets the value, too. */
  readonly replacesValue: boolean;
  readonly call: CallOptions;
  /**
   * Reads the predecessor in the transaction that joins the queue. A remote client gains from the separate
   * read: a holder has often left by then, and Go etcd takes up to 100 ms to serve a watch from the past.
   */
  readonly isInProcess?: boolean;
  /** The caller may have left, although its call is still open. It then neither wins nor takes over a key. */
  readonly isAbandoned?: () => boolean;
}

export interface Place {
  readonly key: string;
  /** Create revision of the key: greater than that of every head before. */
  readonly revision: number;
  /** Of the answer that joined the line, and of the last look before it was ours. */
  readonly joined: ResponseHeader | undefined;
  readonly won: ResponseHeader | undefined;
}

export interface LineEvents {
  /** Somebody else is at the head. */
  onWait?(): void;
  /** A write got no response, and may create the key at any later time. */
  onUncertain?(): void;
  /** At the head, or why not; the last event. */
  onEnd(status: GrpcStatus, place: Place | undefined): void;
}

/** The oldest key of a line. */
export function headRequest(prefix: string): RangeRequest {
  const rangeEnd = prefixEnd(prefix);
  const order = { sortTarget: SORT_BY_CREATION, sortOrder: ASCEND, limit: 1 };
  return newRangeRequest({ key: prefix, rangeEnd, ...order });
}

/** Does something only while the key is the one that was made at this revision. */
export function guarded(
  port: CallPort,
  place: Pick<Place, 'key' | 'revision'>,
  operation: RequestOp,
  options: CallOptions,
  done: (status: GrpcStatus, response: TxnResponse | undefined) => void,
): ClientCall {
  const request = ifStanding(place, operation);
  // A put that is sent to a second member could be applied again later, over a newer value.
  const target = operation.requestPut === undefined ? TXN : { ...TXN, isQuick: false };
  return callWith(port, target, encodeTxnRequest(request), options, decodeTxnResponse, done);
}

export function ifStanding(
  { key, revision: createRevision }: Pick<Place, 'key' | 'revision'>,
  operation: RequestOp,
): TxnRequest {
  return newTxnRequest({
    compare: [newCompare({ key, target: CREATE_REVISION, createRevision })],
    success: [operation],
  });
}

export function removal(key: string): RequestOp {
  return newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key }) });
}

/** Deletes the key if it is the one created at this revision. Retries while members fail. */
export function removeKey(
  port: CallPort,
  place: Pick<Place, 'key' | 'revision'>,
  done: (status: GrpcStatus) => void,
): void {
  persist(port, (end) => guarded(port, place, removal(place.key), {}, end), done);
}

/** Like `removeKey`. `wasGone` is true only if the first attempt has found the key deleted. */
export function releaseKey(
  port: CallPort,
  place: Place,
  done: (status: GrpcStatus, wasGone: boolean) => void,
): void {
  const bytes = encodeTxnRequest(ifStanding(place, removal(place.key)));
  callWith(port, JOIN, bytes, {}, decodeTxnResponse, (status, response) => {
    if (response !== undefined) done(status, !response.succeeded);
    else removeKey(port, place, (last) => done(last, false));
  });
}

function ifUnchanged(key: string, modRevision: number, success: RequestOp[]): TxnRequest {
  return newTxnRequest({
    compare: [newCompare({ key, target: MOD_REVISION, modRevision })],
    success,
  });
}

export function keyOf({ key, prefix, lease }: LineOptions): string {
  // As Go prints a signed number: a negative lease has its minus.
  return key ?? prefix + lease.toString(16);
}

export class PlaceInLine {
  private readonly port: CallPort;
  private readonly options: LineOptions;
  private readonly events: LineEvents;
  private readonly key: string;
  private revision = 0;
  private joined: ResponseHeader | undefined = undefined;
  private isOver = false;
  private pending: { cancel(): void } | undefined = undefined;
  private ownKeyWatch: ClientCall | undefined = undefined;
  private localPlace: LocalPlace | undefined = undefined;
  /** Of the key's deletion, once `leave` has called back. */
  removalStatus: GrpcStatus | undefined = undefined;
  private isRemoved = false;
  /** In-process: the mod revision of this call's last write of the key, or 0. */
  private ownedRevision = 0;
  /** Only the response to the write in flight shows which key to remove. */
  private isWriting = false;
  /** From then on, a later call may have won and proclaimed another value. */
  private hasReachedHead = false;
  private onRemoved: (() => void) | undefined = undefined;

  constructor(port: CallPort, options: LineOptions, events: LineEvents) {
    this.port = port;
    this.options = options;
    this.events = events;
    this.key = keyOf(options);
    this.join();
  }

  /** Leaves the wait queue without further events. `done` runs when the key has been removed. */
  leave(done?: () => void): void {
    if (this.isRemoved) done?.();
    else this.onRemoved = done;
    if (this.isOver) return;
    this.stop();
    this.remove();
  }

  private stop(): void {
    this.isOver = true;
    this.pending?.cancel();
    this.ownKeyWatch?.cancel();
    this.localPlace?.leave();
  }

  private remove(): void {
    if (this.isWriting) return;
    const { port, key, revision, ownedRevision } = this;
    const done = (status: GrpcStatus = OK): void => {
      this.removalStatus = status;
      this.isRemoved = true;
      this.onRemoved?.();
    };
    if (ownedRevision !== 0) {
      const bytes = encodeTxnRequest(ifUnchanged(key, ownedRevision, [removal(key)]));
      callWith(port, CLEANUP, bytes, {}, decodeTxnResponse, done);
    } else if (revision === 0 || this.options.isInProcess) done();
    else removeKey(port, { key, revision }, done);
  }

  private join(): void {
    const { lease, value, prefix } = this.options;
    const { key } = this;
    const head = newRequestOp({ requestRange: headRequest(prefix) });
    const queue = this.options.isInProcess
      ? newRequestOp({ requestRange: this.tailRequest(0) })
      : head;
    const request = newTxnRequest({
      compare: [newCompare({ key, target: CREATE_REVISION, createRevision: 0 })],
      success: [newRequestOp({ requestPut: newPutRequest({ key, value, lease }) }), queue],
      failure: [newRequestOp({ requestRange: newRangeRequest({ key }) }), head],
    });
    this.write(request, (answer) => this.onJoined(answer));
  }

  /** `use` also runs after `leave`. */
  private write(request: TxnRequest, use: (answer: TxnResponse) => void): void {
    const { port } = this;
    const { call } = this.options;
    const bytes = encodeTxnRequest(request);
    this.isWriting = true;
    persist<TxnResponse>(
      port,
      (end) =>
        callWith(port, JOIN, bytes, call, decodeTxnResponse, (status, answer) => {
          if (answer === undefined && isTransient(port, status)) this.events.onUncertain?.();
          end(this.isOver ? EXPIRED : status, answer);
        }),
      (status, answer) => {
        this.isWriting = false;
        if (answer !== undefined) use(answer);
        else if (this.isOver) this.remove();
        else this.end(status, undefined);
      },
      call,
    );
  }

  private onJoined(answer: TxnResponse): void {
    const { isInProcess } = this.options;
    const [own, queue] = answer.responses;
    const before = own?.responseRange?.kvs[0];
    this.joined = answer.header;
    this.revision = before?.createRevision ?? answer.header?.revision ?? 0;
    if (isInProcess && answer.succeeded) this.ownedRevision = this.revision;
    if (this.isOver) {
      this.remove();
      return;
    }
    if (this.endIfAbandoned()) return;
    if (isInProcess && before !== undefined) {
      this.takeOver(before);
      return;
    }
    if (isInProcess) {
      // A new key is the last in the queue, so the transaction has already read those before it.
      const ahead = this.keysAhead(queue?.responseRange?.kvs ?? []);
      if (ahead.length < (this.options.capacity ?? 1)) this.win(answer.header);
      else this.waitFor(ahead[0], answer.header);
      return;
    }
    const first = queue?.responseRange?.kvs[0]?.createRevision;
    const isHead = first === undefined || first === this.revision;
    const goOn = (): void => (isHead ? this.win(answer.header) : this.wait());
    const isOld = before !== undefined && !bytesEqual(before.value, this.options.value);
    if (this.options.replacesValue && isOld) this.replaceValue(goOn);
    else goOn();
  }

  /** Writes the key of another call, so that the cleanup of that call has no effect. */
  private takeOver({ key, modRevision }: KeyValue): void {
    const { lease, value, prefix } = this.options;
    const replacesValue = this.options.replacesValue && !this.hasReachedHead;
    const put = newPutRequest({
      key,
      lease,
      ...(replacesValue ? { value } : { ignoreValue: true }),
    });
    const operations = [{ requestPut: put }, { requestRange: headRequest(prefix) }];
    this.write(ifUnchanged(key, modRevision, operations.map(newRequestOp)), (answer) => {
      const isHead = answer.responses[1]?.responseRange?.kvs[0]?.createRevision === this.revision;
      this.ownedRevision = answer.succeeded && !isHead ? (answer.header?.revision ?? 0) : 0;
      if (this.isOver) this.remove();
      else if (!answer.succeeded) this.join();
      else if (isHead) this.win(answer.header);
      else this.wait();
    });
  }

  private replaceValue(goOn: () => void): void {
    const { key, revision } = this;
    const { value, lease, call } = this.options;
    const put = newRequestOp({ requestPut: newPutRequest({ key, value, lease }) });
    this.pending = guarded(this.port, { key, revision }, put, call, (status, answer) => {
      if (this.isOver) return;
      if (answer === undefined) this.end(status, undefined);
      else if (answer.succeeded) goOn();
      else this.end(EXPIRED, undefined);
    });
  }

  /** One read returns the own key, followed by the youngest of those in front of it. */
  private wait(maxCreateRevision = this.revision): void {
    const { capacity = 1 } = this.options;
    this.read(this.tailRequest(maxCreateRevision), ({ kvs, header }) => {
      const ahead = this.keysAhead(kvs);
      if (ahead.length < capacity) {
        this.localPlace?.wakeNext(capacity - ahead.length - 1);
        // Other keys of the own key's revision may have filled the limit.
        if (kvs.length > ahead.length + 1) this.wait(this.revision - 1);
        else if (kvs.length > ahead.length && kvs[0].key === this.key) this.onHead(kvs[0], header);
        else this.checkOwn();
        return;
      }
      this.waitFor(ahead[0], header);
    });
  }

  /** The youngest keys up to a create revision; 0 means all. */
  private tailRequest(maxCreateRevision: number): RangeRequest {
    const { prefix, capacity = 1 } = this.options;
    return newRangeRequest({
      key: prefix,
      rangeEnd: prefixEnd(prefix),
      limit: capacity + 1,
      keysOnly: true,
      sortTarget: SORT_BY_CREATION,
      sortOrder: DESCEND,
      maxCreateRevision,
    });
  }

  private keysAhead(kvs: readonly KeyValue[]): KeyValue[] {
    return kvs.filter(({ createRevision }) => createRevision < this.revision);
  }

  private waitFor(previous: KeyValue, header: ResponseHeader | undefined): void {
    this.events.onWait?.();
    if (!this.isOver) this.watch(previous, header?.revision ?? 0);
  }

  /** Waits for the previous key, and fails as soon as the own key is deleted. */
  private watch({ key, createRevision }: KeyValue, seenAt: number): void {
    const { port, options } = this;
    const joinedAt = this.joined?.revision ?? this.revision;
    const own = { key: this.key, createRevision: this.revision, seenAt: joinedAt };
    this.ownKeyWatch ??= watchDeletion(port, own, options.call, (failure) =>
      this.end(failure ?? EXPIRED, undefined),
    );
    const done = (failure: GrpcStatus | undefined): void => {
      if (failure === undefined || failure.code === Code.outOfRange) this.wait();
      else this.end(failure, undefined);
    };
    const { prefix, capacity = 1 } = options;
    if (capacity === 1) {
      this.pending = watchDeletion(port, { key, createRevision, seenAt }, options.call, done);
      return;
    }
    this.localPlace ??= options.localWaiters?.join(`${capacity} ${prefix}`, this.revision);
    if (this.localPlace?.park(() => this.wait())) return;
    // Any of several holders may leave first.
    const deletions = {
      key: prefix,
      rangeEnd: prefixEnd(prefix),
      startRevision: seenAt + 1,
      filters: [FilterType.noput],
    };
    this.pending = watchOnce(port, deletions, options.call, done);
  }

  private checkOwn(): void {
    this.read(newRangeRequest({ key: this.key }), ({ kvs, header }) => {
      if (kvs[0]?.createRevision === this.revision) this.onHead(kvs[0], header);
      else this.end(EXPIRED, undefined);
    });
  }

  private read(request: RangeRequest, use: (answer: RangeResponse) => void): void {
    this.pending = readRange(this.port, request, this.options.call, (status, answer) => {
      if (answer === undefined) this.end(status, undefined);
      else use(answer);
    });
  }

  private onHead(own: KeyValue, header: ResponseHeader | undefined): void {
    if (this.endIfAbandoned()) return;
    this.hasReachedHead = true;
    if (this.options.isInProcess && own.modRevision !== this.ownedRevision) this.takeOver(own);
    else this.win(header);
  }

  private endIfAbandoned(): boolean {
    if (this.options.isAbandoned?.()) this.end(CANCELED, undefined);
    return this.isOver;
  }

  private win(won: ResponseHeader | undefined): void {
    const { key, revision, joined } = this;
    this.end(OK, { key, revision, joined, won });
  }

  /** Whoever does not get to the head leaves no key behind. */
  private end(status: GrpcStatus, place: Place | undefined): void {
    if (this.isOver) return;
    this.stop();
    if (place === undefined) this.remove();
    this.events.onEnd(status, place);
  }
}
