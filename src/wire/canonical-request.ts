// The canonical encoding of a request in the Raft log: the bytes that Go etcd's encoder would write.
//
// Protobuf has many encodings of one message, and the releases of Go etcd disagree on some of them.
// Before 3.5.37 and 3.6.18, an explicitly empty range_end means "from this key on". 3.5 and 3.6
// replace a repeated oneof message that 3.7 merges, and panic on a known field with another wire
// type. Go etcd re-encodes each request, so its members never meet these encodings in a log.
//
// A canonical message has known fields only, each once unless it is repeated, in ascending order with
// the oneof last. It omits defaults outside a oneof, and every varint has its shortest form.
// Most clients send exactly that, so one pass over the tags usually avoids the copy.
//
// Source: protobuf-go internal/order (LegacyFieldOrder), etcd server/etcdserver/v3_server.go.

import { assert } from '../base/assert.js';
import type { FieldDescription, MessageDescription } from './description.js';
import { InternalRaftRequestDescription } from './gen/etcdserverpb.js';
import { Reader } from './protobuf.js';

/**
 * HOT: bench/load put. Returns `bytes` itself if it is canonical, and otherwise a new encoding.
 * `kind` is a RequestKind. Throws ProtobufError if `bytes` is not a valid request of that kind.
 */
export function canonicalRequest(kind: number, bytes: Uint8Array): Uint8Array {
  const layout = REQUEST_LAYOUTS.get(kind);
  assert(layout !== undefined, 'a proposal must have a known kind');
  if (isCanonical(layout, new Reader(bytes))) return bytes;
  const { description } = layout;
  return description.encode(description.decode(bytes));
}

interface Layout {
  readonly description: MessageDescription;
  readonly rulesByTag: (FieldRule | undefined)[];
}

interface FieldRule {
  readonly type: FieldDescription['type'];
  /** The position in the encoder's order. The members of a oneof share one. */
  readonly rank: number;
  /** The lowest rank that may follow. */
  readonly nextRank: number;
  readonly omitsDefault: boolean;
  readonly layout: Layout | undefined;
}

/** Above every field number. No request has more than one oneof. */
const ONEOF_RANK = 2 ** 29;

/** The types that requests use. A field of another type gets no rule, and is re-encoded. */
const WIRE_TYPES: Partial<Record<FieldDescription['type'], number>> = {
  bool: 0,
  enum: 0,
  int64: 0,
  uint64: 0,
  bytes: 2,
  string: 2,
  message: 2,
};

const REQUEST_LAYOUTS = requestLayouts();

/** The reader limits the depth of the recursion. */
function isCanonical(layout: Layout, reader: Reader): boolean {
  let nextRank = 0;
  while (reader.at < reader.end) {
    const start = reader.at;
    const tag = reader.tag();
    const rule = layout.rulesByTag[tag];
    if (rule === undefined || rule.rank < nextRank || isPadded(reader, start)) return false;
    nextRank = rule.nextRank;
    if (!((tag & 7) === 0 ? isCanonicalNumber(rule, reader) : isCanonicalBlock(rule, reader)))
      return false;
  }
  return true;
}

function isCanonicalNumber(rule: FieldRule, reader: Reader): boolean {
  const start = reader.at;
  reader.varint();
  if (isPadded(reader, start)) return false;
  const { low, high } = reader;
  if (low === 0 && high === 0) return !rule.omitsDefault;
  if (rule.type === 'bool') return low === 1 && high === 0;
  // An enum is an int32, extended with its sign.
  return rule.type !== 'enum' || high === low >> 31;
}

function isCanonicalBlock(rule: FieldRule, reader: Reader): boolean {
  const start = reader.at;
  if (rule.layout === undefined) {
    const sizeBytes = reader.length();
    if (isPadded(reader, start)) return false;
    reader.at += sizeBytes;
    return sizeBytes > 0 || !rule.omitsDefault;
  }
  const outerEnd = reader.open();
  if (isPadded(reader, start) || !isCanonical(rule.layout, reader)) return false;
  reader.close(outerEnd);
  return true;
}

/** Whether the varint that was read from `start` has a shorter form. */
function isPadded(reader: Reader, start: number): boolean {
  return reader.at - start > 1 && reader.bytes[reader.at - 1] === 0;
}

function requestLayouts(): ReadonlyMap<number, Layout> {
  const known = new Map<MessageDescription, Layout>();
  const layouts = new Map<number, Layout>();
  for (const { number, message } of InternalRaftRequestDescription.fields)
    if (message !== undefined) layouts.set(number, layoutOf(message(), known));
  return layouts;
}

/** `known` ends the recursion, because a Txn contains Txns. */
function layoutOf(description: MessageDescription, known: Map<MessageDescription, Layout>): Layout {
  const found = known.get(description);
  if (found !== undefined) return found;
  const layout: Layout = { description, rulesByTag: [] };
  known.set(description, layout);
  for (const { type, number, oneof, repeated, presence, message } of description.fields) {
    const wireType = WIRE_TYPES[type];
    if (wireType === undefined) continue;
    const rank = oneof === undefined ? number : ONEOF_RANK;
    layout.rulesByTag[number * 8 + wireType] = {
      type,
      rank,
      nextRank: repeated ? rank : rank + 1,
      omitsDefault: presence === 'implicit' && !repeated,
      layout: message && layoutOf(message(), known),
    };
  }
  return layout;
}
