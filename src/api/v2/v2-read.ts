// GET /v2/keys: a file, or a directory with its children, at one revision.

import {
  newRangeRequest,
  newRequestOp,
  type RangeRequest,
  type RequestOp,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import type { V2Call } from './v2-call.js';
import { V2Error } from './v2-errors.js';
import { decodeNode, type V2Node } from '../../wire/v2-node.js';
import { isHidden, type NodeJson, nodeJson, pathsTo, subtreeOf, V2_PREFIX } from './v2-nodes.js';
import type { JsonText } from './v2-json.js';
import type { V2Request } from './v2-request.js';
import { type Chain, lookUp } from './v2-rules.js';

const V2_LISTING_BYTES_MAX = 16 * 1_048_576;

export const FIRST_PAGE_KEYS = 8;
const PAGE_KEYS_MAX = 1024;
const PAGE_GROWTH = 8;
const PAGE_BYTES = 1_048_576;
/** About what a node's JSON adds to its path and value. */
const NODE_BYTES = 100;
/** Larger listings are built one at a time, because each takes several times its size in memory. */
const SMALL_LISTING_BYTES = 262_144;
const LISTING_MEMORY_FACTOR = 4;
const LARGE_LISTINGS = 'other large listings';

export function rangeOp(fields: Partial<RangeRequest>): RequestOp {
  return newRequestOp({ requestRange: newRangeRequest(fields) });
}

export function chainReads(path: string, serializable = false): RequestOp[] {
  return pathsTo(path).map((step) => rangeOp({ key: V2_PREFIX + step, serializable }));
}

/** The response starts with those to `chainReads(path)`. */
export function chainOf(path: string, { responses }: TxnResponse): Chain {
  return pathsTo(path).map((_, at) => {
    const kv = responses[at].responseRange?.kvs[0];
    return kv && decodeNode(kv);
  });
}

export function read(call: V2Call, request: V2Request, isLarge = false): void {
  const { path, flags } = request;
  const serializable = !flags.has('quorum');
  // The root has no key, but a transaction without a read could not be serializable.
  const success =
    path === ''
      ? [rangeOp({ key: `${V2_PREFIX}/`, serializable })]
      : chainReads(path, serializable);
  call.unary(kvMethods.txn, { success }, (response) => {
    // A quorum read may have waited for a write through an etcd 3.5 member.
    if (call.failIfUncopied({ isRead: true })) return;
    call.index = response.header?.revision ?? 0;
    const found = lookUp(path, chainOf(path, response));
    if (found instanceof V2Error) call.fail(found);
    else if (found.isDirectory) list(call, request, found, isLarge);
    else if (call.admits(found.value.length, reader(call, request, isLarge)))
      call.respond(200, { action: 'get', node: nodeJson(found, call.nowMs) });
  });
}

/** Starts again, so that a request keeps no nodes while it waits. */
function reader(call: V2Call, request: V2Request, isLarge: boolean): () => void {
  return () => read(call, request, isLarge);
}

/** The limit of the page that follows `kvs`. */
export function nextPageKeys(kvs: readonly KeyValue[], limit: number): number {
  const pageBytes = kvs.reduce((sum, kv) => sum + kv.key.length + kv.value.length, 0);
  return Math.min(
    PAGE_KEYS_MAX,
    PAGE_GROWTH * limit,
    Math.ceil((kvs.length * PAGE_BYTES) / pageBytes),
  );
}

/** Siblings come in key order, so every listing is sorted. */
function list(call: V2Call, request: V2Request, top: V2Node, isLarge: boolean): void {
  const isRecursive = request.flags.has('recursive');
  const { nowMs } = call;
  const node = nodeJson(top, nowMs);
  const directories = new Map<string, NodeJson<JsonText>>([[top.path, node]]);
  let sizeBytes = 0;
  const add = (child: V2Node): void => {
    const parent = directories.get(child.path.slice(0, child.path.lastIndexOf('/')));
    if (parent === undefined || isHidden(top.path, child.path)) return;
    const json = nodeJson(child, nowMs);
    parent.nodes ??= [];
    parent.nodes.push(json);
    if (isRecursive && child.isDirectory) directories.set(child.path, json);
    sizeBytes += child.path.length + child.value.length + NODE_BYTES;
  };
  const { key: start, rangeEnd } = subtreeOf(top.path);
  const revision = call.index;
  const readPage = (key: string, limit: number): void => {
    const range = { key, rangeEnd, revision, serializable: true, limit };
    call.unary(kvMethods.range, range, ({ kvs, count }) => {
      const listed = kvs.filter((kv) => isRecursive || !kv.key.includes('/', start.length));
      const earlierBytes = sizeBytes;
      for (const kv of listed) add(decodeNode(kv));
      if (sizeBytes > V2_LISTING_BYTES_MAX) {
        const cause = `the listing exceeds ${V2_LISTING_BYTES_MAX} bytes; read a subdirectory, or list the v3 keys below ${start} with etcdctl`;
        return call.fail(new V2Error('invalidField', cause));
      }
      // A large listing starts again in the queue, so the sooner it is recognized, the less is lost.
      const pagesLeft = listed.length === kvs.length ? count / Math.max(1, kvs.length) : 1;
      const expectedBytes = earlierBytes + (sizeBytes - earlierBytes) * pagesLeft;
      if (!isLarge && expectedBytes > SMALL_LISTING_BYTES) {
        call.ports.bodies.hold(call, 0);
        return call.inOrder(LARGE_LISTINGS, LARGE_LISTINGS, reader(call, request, true));
      }
      if (!call.admits(sizeBytes, reader(call, request, isLarge))) return;
      const last = kvs.at(-1)?.key;
      if (kvs.length === count || last === undefined)
        return call.respond(200, { action: 'get', node }, LISTING_MEMORY_FACTOR * sizeBytes);
      call.ports.bodies.hold(call, sizeBytes);
      const slash = isRecursive ? -1 : last.indexOf('/', start.length);
      const next = nextPageKeys(kvs, limit);
      // A page that ends inside a child's subtree continues after that subtree.
      if (slash < 0) return readPage(`${last}\0`, next);
      // Few children in a page mean large subtrees, of which the next page should read little.
      const limitMax = FIRST_PAGE_KEYS * Math.max(1, listed.length);
      readPage(`${last.slice(0, slash)}0`, Math.min(next, limitMax));
    });
  };
  readPage(start, FIRST_PAGE_KEYS);
}
