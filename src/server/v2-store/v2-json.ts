// The JSON form of a v2 store, which is the data of a Raft snapshot.
// Source: etcd 3.5 server/etcdserver/api/v2store (Save, Recovery).

import { fromUtf8 } from '../../base/bytes.js';
import { timeText } from '../../host/calendar.js';
import { cleanPath } from '../../wire/http-target.js';
import { KEYS_PATH, nameOf, subtree, type TreeNode, V2Tree } from './v2-tree.js';

export interface ParsedTree {
  readonly tree: V2Tree;
  /** Go etcd also saves its recent events; etcd-ts has none. */
  readonly isByGo: boolean;
  /**
   * What etcd-ts has passed on of a v2 store of etcd 3.5: `all`, `part`, or `none` if the cluster has
   * no such store. Go etcd ignores the field, and release 0.3.0 did not write it.
   */
  readonly carried: unknown;
}

const NEVER = '0001-01-01T00:00:00Z';
const SECOND_NS = 1_000_000_000n;
/** V8 cannot hold a longer string. */
const JSON_BYTES_MAX = 500_000_000;

/** Returns the reason if `bytes` are not a v2 store. */
export function parseTree(bytes: Uint8Array): ParsedTree | string {
  if (bytes.length > JSON_BYTES_MAX) return `it is larger than ${JSON_BYTES_MAX} bytes`;
  let store: Record<string, unknown>;
  try {
    store = fieldsOf(JSON.parse(fromUtf8(bytes)));
  } catch (error) {
    if (error instanceof SyntaxError) return 'it is not valid JSON';
    throw error;
  }
  if (!isIndex(store.CurrentIndex)) return 'it has no index';
  const tree = new V2Tree();
  tree.index = store.CurrentIndex;
  const pending = [fieldsOf(store.Root)];
  const paths = new Set<string>();
  for (const fields of pending) {
    const node = nodeOf(fields);
    if (node === undefined || paths.has(node.path) || (node.path !== '/' && !tree.insert(node)))
      return 'it has an invalid node';
    paths.add(node.path);
    for (const child of Object.values(fieldsOf(fields.Children))) pending.push(fieldsOf(child));
  }
  const keys = tree.get(KEYS_PATH);
  if (keys?.children === undefined || keys.expirationNs !== 0n) return 'it has an invalid node';
  const events = fieldsOf(fieldsOf(fieldsOf(store.WatcherHub).EventHistory).Queue);
  return { tree, isByGo: events.Size !== 0, carried: store.Carried };
}

export function subtreeJson(top: TreeNode): string {
  const texts = new Map<TreeNode, string>();
  // Children come before their parents. Clients choose the depth, so there is no recursion.
  for (const node of subtree(top).reverse()) {
    const children = [...(node.children?.values() ?? [])].map((child) => {
      const text = texts.get(child);
      texts.delete(child);
      return `${JSON.stringify(nameOf(child))}:${text}`;
    });
    const head = JSON.stringify({
      Path: node.path,
      CreatedIndex: node.createdIndex,
      ModifiedIndex: node.modifiedIndex,
      ExpireTime: expirationText(node.expirationNs),
      Value: node.value,
    }).slice(0, -1);
    texts.set(node, `${head},"Children":${node.children ? `{${children.join()}}` : 'null'}}`);
  }
  return texts.get(top) ?? '';
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

function isIndex(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

function nodeOf(fields: Record<string, unknown>): TreeNode | undefined {
  const { Path: path, CreatedIndex: createdIndex, ModifiedIndex: modifiedIndex } = fields;
  const { Value: value, ExpireTime: time } = fields;
  if (typeof path !== 'string' || typeof value !== 'string' || typeof time !== 'string') return;
  if (!isIndex(createdIndex) || !isIndex(modifiedIndex) || path !== cleanPath(`/${path}`)) return;
  const expirationNs = parseExpiration(time);
  if (expirationNs === undefined) return;
  const children = fields.Children === null ? undefined : new Map<string, TreeNode>();
  return { path, createdIndex, modifiedIndex, expirationNs, value, children };
}

function parseExpiration(text: string): bigint | undefined {
  if (text === NEVER) return 0n;
  const [fraction = '.'] = /\.\d{1,9}/.exec(text) ?? [];
  const wholeMs = Date.parse(text.replace(fraction, ''));
  if (Number.isNaN(wholeMs)) return undefined;
  const timeNs = BigInt(wholeMs) * 1_000_000n + BigInt(fraction.slice(1).padEnd(9, '0'));
  // A request has the time as an int64.
  return timeNs === BigInt.asIntN(64, timeNs) ? timeNs : undefined;
}

function expirationText(timeNs: bigint): string {
  if (timeNs === 0n) return NEVER;
  // An overflow can put an expiration before 1970; any time in the past has the same effect.
  const positiveNs = timeNs < 0n ? 1n : timeNs;
  const seconds = timeText(Number(positiveNs / SECOND_NS) * 1000).slice(0, 19);
  return `${seconds}.${String(positiveNs % SECOND_NS).padStart(9, '0')}Z`;
}
