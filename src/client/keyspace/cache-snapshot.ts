// The text that `ParsedCache.snapshot()` returns and the option `fallback` takes. Programs store it, so
// later releases must read it. It has the stored bytes, which the next process validates again.

import { fromLatin1, latin1, utf8 } from '../../base/bytes.js';
import { type KeyValue as Message, newKeyValue } from '../../wire/gen/mvccpb.js';
import { asBytes, asId, asInteger } from '../calls/arguments.js';
import type { KeyValue, KeyValueJson } from '../calls/key-value.js';
import type { KeySpace } from '../calls/keys.js';

export function encodeSnapshot(kvs: readonly KeyValue[]): string {
  return JSON.stringify({ kvs });
}

/** Undefined if the text is not a snapshot, as after an interrupted write of its file. */
export function parseSnapshot(text: string, space: KeySpace): Message[] | undefined {
  try {
    return JSON.parse(text).kvs.map((kv: KeyValueJson) => messageOf(kv, space));
  } catch {
    return undefined;
  }
}

function messageOf(kv: KeyValueJson, space: KeySpace): Message {
  const { keyBase64, valueBase64 } = kv;
  return newKeyValue({
    key: space.prefix + (keyBase64 === undefined ? latin1(utf8(kv.key)) : atob(keyBase64)),
    value: valueBase64 === undefined ? asBytes(kv.value, 'value') : fromLatin1(atob(valueBase64)),
    createRevision: asInteger(kv.createRevision, 'createRevision'),
    modRevision: asInteger(kv.modRevision, 'modRevision'),
    version: asInteger(kv.version, 'version'),
    lease: asId(kv.lease, 'lease'),
  });
}
