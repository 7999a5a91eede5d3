// GET /v2/keys?wait=true: translates the events of a v3 watch.

import { concatBytes, EMPTY_BYTES } from '../../base/bytes.js';
import { Code, STALLED_MEMBER } from '../../base/errors.js';
import { JSON_PIECE_CHARACTERS } from '../../base/limits.js';
import { isAheadOfRaised } from '../../cluster/revision-floor.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
  type WatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { watchMethods } from '../../wire/gen/methods.js';
import { decodeEvent, type Event, EventType } from '../../wire/gen/mvccpb.js';
import { Reader } from '../../wire/protobuf.js';
import { UNQUEUED_BYTES_MAX } from '../gateway/output-queue.js';
import type { V2Call, V2Event } from './v2-call.js';
import { V2Error } from './v2-errors.js';
import {
  deletedJson,
  isHidden,
  NO_ACTION,
  type NodeView,
  nodeJson,
  subtreeOf,
  V2_PREFIX,
  viewNode,
} from './v2-nodes.js';
import type { V2Request } from './v2-request.js';

/** Events that one watch translates before other work gets the event loop. */
const V2_EVENTS_PER_STEP = 64;

const TAG_EVENTS = 0x5a;
const TAG_FRAGMENT = 0x38;
/** Only responses with events are longer. */
const CONTROL_BYTES_MAX = 4096;

export function watch(call: V2Call, request: V2Request): void {
  const { server } = call.ports;
  if (!isAheadOfRaised(request.waitIndex, server.state.store.currentRevision)) {
    open(call, request);
    return;
  }
  // The v3 watch would be canceled after the response has begun, too late for an error status.
  server.read((refusal) => {
    if (refusal !== undefined) call.refuse(refusal);
    else if (!call.isOver) open(call, request);
  });
}

function open(call: V2Call, request: V2Request): void {
  const { path, flags, waitIndex } = request;
  let hasBegun = false;
  /** The rest of the current response. The v3 stream is paused meanwhile. */
  let pending: EventReader | undefined;
  let pendingBytes = 0;
  const deleted = new Map<string, number>();
  const finish = (): void => call.finish();
  const step = (): number => {
    const costBytes = Math.min(pendingBytes, JSON_PIECE_CHARACTERS);
    send();
    return costBytes;
  };
  const sendLater = (): void => call.ports.output.add(step);
  const send = (): void => {
    const { nowMs } = call;
    let stepBytes = 0;
    for (let count = 0; count < V2_EVENTS_PER_STEP && stepBytes < JSON_PIECE_CHARACTERS; count++) {
      if (call.isOver || pending === undefined) return;
      const next = pending.next();
      const event = next && pending.translate(path, next, nowMs);
      if (next === undefined) {
        if (!pending.isFragment) deleted.clear();
        pending = undefined;
        call.gate.count(-pendingBytes);
        stream.resume();
      } else if (event !== undefined) {
        const sentBytes = call.sendEvent(event, flags.has('stream') ? sendLater : finish);
        if (sentBytes === undefined) return;
        stepBytes += sentBytes;
        if (!flags.has('stream')) finish();
      }
    }
    sendLater();
  };
  const onControl = (response: WatchResponse): void => {
    const { compactRevision: oldest, currentRevision } = call.ports.server.state.store;
    if (!response.canceled) call.index = response.header?.revision ?? 0;
    if (response.canceled && hasBegun) finish();
    else if (response.canceled) {
      const status = { code: Code.unknown, message: response.cancelReason };
      call.retryOrRefuse(status, () => watch(call, request));
    } else if (
      (waitIndex > 0 && waitIndex < oldest) ||
      isAheadOfRaised(waitIndex, currentRevision)
    ) {
      const cause = `the requested history has been cleared [${oldest}/${waitIndex}]`;
      call.fail(new V2Error('indexCleared', cause));
    } else {
      hasBegun = true;
      call.begin();
    }
  };
  // One revision can have any number of events, so they are decoded only as they are sent.
  const onChunks = (chunks: readonly Uint8Array[]): void => {
    const sizeBytes = chunks.reduce((sum, { length }) => sum + length, 0);
    const isShort = sizeBytes <= CONTROL_BYTES_MAX;
    const parts = isShort ? [concatBytes(chunks)] : chunks;
    const response = isShort ? decodeWatchResponse(parts[0]) : undefined;
    if (response?.created || response?.canceled) {
      call.gate.count(-sizeBytes);
      onControl(response);
      return;
    }
    stream.pause();
    pending = new EventReader(parts, deleted);
    pendingBytes = sizeBytes;
    if (sizeBytes <= UNQUEUED_BYTES_MAX) send();
    else sendLater();
  };
  const createRequest = newWatchCreateRequest({
    key: V2_PREFIX + path,
    rangeEnd: flags.has('recursive') ? subtreeOf(path).rangeEnd : '',
    startRevision: waitIndex,
    prevKv: true,
    fragment: true,
  });
  const stream = call.stream(watchMethods.watch.path, {
    onChunks,
    onMessage: (bytes) => onChunks([bytes]),
    onStatus: (status) => {
      // Only a failed connection makes a v2 client choose another member.
      if (status.message === STALLED_MEMBER.message) call.abort();
      else if (hasBegun) finish();
      else call.retryOrRefuse(status, () => watch(call, request));
    },
  });
  stream.send(encodeWatchRequest(newWatchRequest({ createRequest })));
}

/** The events of one WatchResponse, each of whose chunks consists of whole fields. */
class EventReader {
  /** The next response continues the last revision. */
  isFragment = false;
  private readonly chunks: readonly Uint8Array[];
  private position = 0;
  private reader = new Reader(EMPTY_BYTES);
  /** The revision at which each directory was deleted. */
  private readonly deleted: Map<string, number>;

  constructor(chunks: readonly Uint8Array[], deleted: Map<string, number>) {
    this.chunks = chunks;
    this.deleted = deleted;
  }

  next(): Event | undefined {
    for (;;) {
      const reader = this.reader;
      if (reader.at < reader.end) {
        const tag = reader.tag();
        if (tag === TAG_EVENTS) return decodeEvent(reader.view());
        this.isFragment ||= tag === TAG_FRAGMENT;
        reader.skip(tag);
      } else if (this.position === this.chunks.length) return undefined;
      else this.reader = new Reader(this.chunks[this.position++]);
    }
  }

  /**
   * Returns undefined for an event that v2 does not show. The deletion of a directory stands for that
   * of its contents, which follow it in the same revision.
   */
  translate(base: string, { type, kv, prevKv }: Event, nowMs: number): V2Event | undefined {
    if (kv === undefined) return undefined;
    const path = kv.key.slice(V2_PREFIX.length);
    const isBelow = path === base || path.startsWith(`${base}/`);
    if (!isBelow || isHidden(base, path)) return undefined;
    const previous = prevKv && viewNode(prevKv);
    const isPut = type === EventType.put;
    if (!isPut && previous?.isDirectory !== false) this.deleted.set(path, kv.modRevision);
    const parent = path.slice(0, path.lastIndexOf('/'));
    if (!isPut && this.deleted.get(parent) === kv.modRevision) return undefined;
    return eventOf(isPut, viewNode(kv), previous, nowMs);
  }
}

function eventOf(
  isPut: boolean,
  node: NodeView,
  previous: NodeView | undefined,
  nowMs: number,
): V2Event | undefined {
  const prevNode = previous && nodeJson(previous, nowMs);
  if (isPut) {
    const { action } = node;
    return action === NO_ACTION ? undefined : { action, node: nodeJson(node, nowMs), prevNode };
  }
  const hasExpired =
    previous !== undefined && previous.expirationMs !== 0 && previous.expirationMs <= nowMs;
  if (prevNode !== undefined && hasExpired) prevNode.ttl = undefined;
  return {
    action: hasExpired ? 'expire' : 'delete',
    node: deletedJson(previous ?? node, node.modifiedIndex),
    prevNode,
  };
}
