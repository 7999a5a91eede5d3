// The paths of the v2 API, and how its files and directories are shown as JSON.

import { fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { V2_PREFIX } from '../../base/key-space.js';
import { timeText } from '../../host/calendar.js';
import type { V2Node } from '../../wire/v2-node.js';

export { V2_PREFIX };
/** For a refresh, and for a directory that was created as a parent. */
export const NO_ACTION = '-';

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
