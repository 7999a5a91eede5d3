// Who made a call, and on which key. Every string is a bounded copy, because a slice of a long one
// would keep all of it in memory. Only fields of the kind `key` are read, so values stay out.

import { EMPTY_BYTES, fromLatin1, fromUtf8, latin1, utf8 } from '../../base/bytes.js';
import { isEtcdError } from '../../base/errors.js';
import type { WatchedKeys } from '../../rpc/call-meter.js';
import type { CallOrigin } from '../../rpc/server-call.js';
import type { FieldDescription, MessageDescription } from '../../wire/description.js';
import type { TrafficSubject } from '../../wire/gen/etcdts.js';
import { ProtobufError, Reader } from '../../wire/protobuf.js';
import { userOf } from '../grpc/callers.js';
import { recordOf } from '../methods/records.js';
import type { MemberView } from '../server-views.js';

const KEY_BYTES_MAX = 200;
const USER_LENGTH_MAX = 64;
/** These two bound the work for one request. */
const FIELDS_MAX = 256;
const DEPTH_MAX = 8;
const LENGTH_DELIMITED = 2;

export function subjectOf(
  server: MemberView | undefined,
  call: CallOrigin,
  request?: Uint8Array,
): TrafficSubject {
  const record = recordOf(call.path);
  const { address } = call.peer;
  const user = userOf(server, call);
  const subject = {
    user:
      user.length > USER_LENGTH_MAX ? fromUtf8(utf8(`${user.slice(0, USER_LENGTH_MAX)}…`)) : user,
    host: address.kind === 'tcp' ? address.host : 'unix',
    port: address.kind === 'tcp' ? address.port : 0,
    method: record?.name ?? 'unknown',
    key: '',
    scope: '',
  };
  // The keys of a permission are not accessed.
  if (!request || !record?.keys || record.name.startsWith('Auth.')) return subject;
  const keys = keysOf(record.request, request);
  if (keys === undefined) return subject;
  const tenants = server?.isRunning() ? server.state.tenants : undefined;
  const tenant = tenants?.areEnforced ? tenants.ofUser(user) : undefined;
  return withKeys(subject, keys, isEtcdError(tenant) ? '' : tenant?.keyPrefix);
}

export function withKeys(
  subject: TrafficSubject,
  { key, end }: WatchedKeys,
  keyPrefix = '',
): TrafficSubject {
  // A watcher's range without an end has one above all bytes.
  const isAll = key <= '\0' && (end === '\0' || end >= '\u0100');
  const stored = isAll ? keyPrefix : keyPrefix + key;
  if (stored.length > KEY_BYTES_MAX)
    return { ...subject, key: latin1(fromLatin1(stored.slice(0, KEY_BYTES_MAX))), scope: 'below' };
  if (end === '') return { ...subject, key: stored, scope: 'key' };
  const prefixEnd = key.slice(0, -1) + String.fromCharCode(key.charCodeAt(key.length - 1) + 1);
  return { ...subject, key: stored, scope: isAll || end === prefixEnd ? 'prefix' : 'range' };
}

function keysOf(description: MessageDescription, request: Uint8Array): WatchedKeys | undefined {
  try {
    return mainKeys(description, request, 0);
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    return undefined;
  }
}

/**
 * A Txn has the keys of its last operation, preferably of the success branch, or else of its last
 * comparison. Earlier ones tend to be guards, or the parents of a v2 node.
 */
function mainKeys(
  description: MessageDescription,
  message: Uint8Array,
  depth: number,
): WatchedKeys | undefined {
  const reader = new Reader(message);
  let key: Uint8Array | undefined;
  let end: Uint8Array = EMPTY_BYTES;
  let nested: FieldDescription | undefined;
  let nestedBytes: Uint8Array = EMPTY_BYTES;
  for (let count = 0; count < FIELDS_MAX && reader.at < reader.end; count++) {
    const tag = reader.tag();
    const field = description.fields.find(({ number }) => number * 8 + LENGTH_DELIMITED === tag);
    if (field?.name === 'range_end') end = reader.view();
    else if (field?.kind === 'key') key = reader.view();
    else if (field?.message === undefined || (nested?.name === 'success' && field !== nested))
      reader.skip(tag);
    else {
      nested = field;
      nestedBytes = reader.view();
    }
  }
  if (key !== undefined || end.length > 0)
    return { key: startOf(key ?? EMPTY_BYTES), end: startOf(end) };
  return nested?.message && depth < DEPTH_MAX
    ? mainKeys(nested.message(), nestedBytes, depth + 1)
    : undefined;
}

function startOf(key: Uint8Array): string {
  return latin1(key, 0, Math.min(key.length, KEY_BYTES_MAX + 1));
}
