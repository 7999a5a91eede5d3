// GET /v2/keys?wait=true: translates the events of a v3 watch.

import { Code } from '../../base/errors.js';
import type { LocalCall } from '../../rpc/grpc/local-call.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
  type WatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { type Event, EventType } from '../../wire/gen/mvccpb.js';
import { jsonLine, type V2Call, type V2Event } from './v2-call.js';
import { V2Error } from './v2-errors.js';
import {
  decodeNode,
  deletedJson,
  isHidden,
  NO_ACTION,
  nodeJson,
  subtreeOf,
  V2_PREFIX,
} from './v2-nodes.js';
import type { V2Request } from './v2-request.js';

export function watch(call: V2Call, request: V2Request): void {
  const { path, flags, waitIndex } = request;
  const { exchange } = call;
  let stream: LocalCall | undefined;
  let hasBegun = false;
  const finish = (): void => {
    exchange.end();
    call.end();
  };
  const onResponse = (response: WatchResponse): void => {
    if (response.canceled && !hasBegun) {
      const status = { code: Code.unknown, message: response.cancelReason };
      call.retryOrRefuse(status, () => watch(call, request));
      return;
    }
    if (response.canceled) {
      finish();
      return;
    }
    if (response.created) {
      call.index = response.header?.revision ?? 0;
      const oldest = call.ports.server.state.store.compactRevision;
      if (waitIndex > 0 && waitIndex < oldest) {
        call.fail(
          new V2Error(
            'indexCleared',
            `the requested history has been cleared [${oldest}/${waitIndex}]`,
          ),
        );
        return;
      }
      hasBegun = true;
      call.begin(200);
      exchange.onDrain(() => stream?.resume());
    }
    for (const event of eventsOf(path, response.events, call.nowMs)) {
      if (!exchange.write(jsonLine(event))) stream?.pause();
      if (!flags.has('stream')) {
        finish();
        return;
      }
    }
  };
  const createRequest = newWatchCreateRequest({
    key: V2_PREFIX + path,
    rangeEnd: flags.has('recursive') ? subtreeOf(path).rangeEnd : '',
    startRevision: waitIndex,
    prevKv: true,
  });
  call.stream(
    '/etcdserverpb.Watch/Watch',
    {
      onMessage: (bytes) => onResponse(decodeWatchResponse(bytes)),
      onStatus: (status) =>
        hasBegun ? finish() : call.retryOrRefuse(status, () => watch(call, request)),
    },
    (opened) => {
      stream = opened;
      opened.send(encodeWatchRequest(newWatchRequest({ createRequest })));
    },
  );
}

/** The deletion of a directory stands for that of its contents. */
function eventsOf(base: string, events: readonly Event[], nowMs: number): V2Event[] {
  const deleted = new Set(
    events.flatMap(({ type, kv }) =>
      type === EventType.put ? [] : `${kv?.modRevision} ${kv?.key}`,
    ),
  );
  return events.flatMap(({ type, kv, prevKv }): V2Event | [] => {
    if (kv === undefined) return [];
    const node = decodeNode(kv);
    const isBelow = node.path === base || node.path.startsWith(`${base}/`);
    if (!isBelow || isHidden(base, node.path)) return [];
    const previous = prevKv && decodeNode(prevKv);
    const prevNode = previous && nodeJson(previous, nowMs);
    if (type === EventType.put)
      return node.action === NO_ACTION
        ? []
        : { action: node.action, node: nodeJson(node, nowMs), prevNode };
    if (deleted.has(`${kv.modRevision} ${kv.key.slice(0, kv.key.lastIndexOf('/'))}`)) return [];
    const hasExpired =
      previous !== undefined && previous.expirationMs !== 0 && previous.expirationMs <= nowMs;
    if (prevNode !== undefined && hasExpired) prevNode.ttl = undefined;
    return {
      action: hasExpired ? 'expire' : 'delete',
      node: deletedJson(previous ?? node, kv.modRevision),
      prevNode,
    };
  });
}
