// How the files and directories of the v2 API are stored as v3 keys, and shown as JSON.
//
//   key     /_etcd/v2 + the node's path; the root has none
//   value   "f set 1798761600000 7\n" + the file's bytes
//            │ │   │             └ createdIndex; 0 if it is the key's modRevision
//            │ │   └ expiration in ms since 1970, for display; 0 if none. A lease does the expiring.
//            │ └ the action that watchers see; "-" if they see none
//            └ f for a file, d for a directory
//
// Paths and values are latin1 strings, one character for each byte.

import { fromLatin1, fromUtf8, latin1 } from '../../base/bytes.js';
import { V2_PREFIX } from '../../base/key-space.js';
import { timeText } from '../../host/calendar.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';

export { V2_PREFIX };
/** For a refresh, and for a directory that was created as a parent. */
export const NO_ACTION = '-';

export interface Stored {
  readonly isDirectory: boolean;
  readonly action: string;
  readonly expirationMs: number;
  readonly createdIndex: number;
  readonly value: string;
}

export interface V2Node extends Stored {
  readonly path: string;
  readonly modifiedIndex: number;
  readonly lease: bigint;
}

/** In the order of etcd's fields. */
export interface NodeJson {
  key?: string | undefined;
  value?: string | undefined;
  dir?: true | undefined;
  expiration?: string | undefined;
  ttl?: number | undefined;
  nodes?: NodeJson[] | undefined;
  modifiedIndex?: number | undefined;
  createdIndex?: number | undefined;
}

const HEADER = /^([fd]) ([a-zA-Z]+|-) (\d{1,15}) (\d{1,16})\n/;
const PLAIN = { isDirectory: false, action: 'set', expirationMs: 0, createdIndex: 0 };

export const ROOT: V2Node = {
  ...PLAIN,
  isDirectory: true,
  value: '',
  path: '',
  modifiedIndex: 0,
  lease: 0n,
};

export function encodeNode(node: Stored): Uint8Array {
  const { isDirectory, action, expirationMs, createdIndex, value } = node;
  return fromLatin1(
    `${isDirectory ? 'd' : 'f'} ${action} ${expirationMs} ${createdIndex}\n${value}`,
  );
}

/** A value without the header, which a v3 client has written, is a file. */
export function decodeNode({ key, value, modRevision, lease }: KeyValue): V2Node {
  const text = latin1(value);
  const [header = '', type = 'f', action = PLAIN.action, expirationMs = 0, created = 0] =
    HEADER.exec(text) ?? [];
  return {
    path: key.slice(V2_PREFIX.length),
    isDirectory: type === 'd',
    action,
    expirationMs: Number(expirationMs),
    createdIndex: Number(created) || modRevision,
    modifiedIndex: modRevision,
    value: text.slice(header.length),
    lease,
  };
}

/** The keys of everything below a path. */
export function subtreeOf(path: string): { key: string; rangeEnd: string } {
  return { key: `${V2_PREFIX}${path}/`, rangeEnd: `${V2_PREFIX}${path}0` };
}

/** `/a/b` gives `/a` and `/a/b`. */
export function pathsTo(path: string): string[] {
  const names = path.split('/');
  return names.slice(1).map((_, at) => names.slice(0, at + 2).join('/'));
}

/** Whether a listing or a watch of `base` leaves out `path`. */
export function isHidden(base: string, path: string): boolean {
  return path.includes('/_', base.length);
}

export function textOf(bytes: string): string {
  return /[\x80-\xff]/.test(bytes) ? fromUtf8(fromLatin1(bytes)) : bytes;
}

export function nodeJson(node: V2Node, nowMs: number): NodeJson {
  const { path, isDirectory, expirationMs } = node;
  return {
    key: textOf(path) || undefined,
    value: isDirectory ? undefined : textOf(node.value),
    dir: isDirectory || undefined,
    expiration: expirationMs === 0 ? undefined : timeText(expirationMs),
    // A lease outlives the expiration after an election, and a node that exists has time left.
    ttl: expirationMs === 0 ? undefined : Math.max(1, Math.ceil((expirationMs - nowMs) / 1000)),
    nodes: undefined,
    modifiedIndex: node.modifiedIndex || undefined,
    createdIndex: node.createdIndex || undefined,
  };
}

/** What remains of a node that was deleted at `index`. */
export function deletedJson({ path, isDirectory, createdIndex }: V2Node, index: number): NodeJson {
  return { key: textOf(path), dir: isDirectory || undefined, modifiedIndex: index, createdIndex };
}
