// Decides whether the v3 keys that `etcdctl copy-v2` wrote can replace the v2 store of etcd 3.5.
//
// It compares the contents, so it also finds hidden keys, which the command cannot list, and writes
// after the copy. It guards the first start, the v2 API and the rise of the cluster version.

import { fail } from '../../base/assert.js';
import { fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { V2_COPIED_KEY, V2_COPYING_KEY, V2_PREFIX } from '../../base/key-space.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { KeyIndex } from '../../mvcc/index/key-index.js';
import { TreeCursor } from '../../mvcc/index/key-tree.js';
import type { Backend } from '../../storage/backend/backend.js';
import { decodeKeyValue } from '../../wire/gen/mvccpb.js';
import { decodeNode, type V2Node } from '../../wire/v2-node.js';
import type { V2Store } from './v2-store.js';
import { KEYS_PATH, subtree, type TreeNode } from './v2-tree.js';

export interface CopyContext {
  /** Undefined for a member that has lost its database. The index must be sorted. */
  readonly database: { readonly backend: Backend; readonly index: KeyIndex } | undefined;
  readonly member: Pick<MemberOptions, 'servesV2' | 'discardsV2Keys'>;
  readonly nowMs: number;
}

/** A lease and the TTL that it copies end up to this far apart. */
const EXPIRATION_SLACK_MS = 2000;
const SHOWN_PATHS = 10;
/** The operator has no other way to list these. */
const SHOWN_HIDDEN_PATHS = 1000;
const DISCARD = 'start every etcd-ts member with --discard-v2-keys';

/** Returns what would be lost or exposed without the v2 store, and the remedy. */
export function checkV2Copy(store: V2Store, context: CopyContext): string | undefined {
  if (!store.isInUse) return undefined;
  const { database, member } = context;
  const hasV3Authentication = database?.backend.get('auth', 'authEnabled')?.[0] === 1;
  const keys = member.discardsV2Keys ? undefined : checkKeys(store, context);
  const problems = [
    keys && `${keys.problem}${keys.advice}`,
    member.servesV2 &&
      store.hasAuthentication &&
      !hasV3Authentication &&
      'v2 authentication is enabled, but etcd-ts checks only v3 users, so --enable-v2 would serve anonymous requests; ' +
        'on Go etcd, create v3 users and run `etcdctl auth enable`, or accept anonymous access with `ETCDCTL_API=2 etcdctl auth disable`',
  ];
  return problems.filter(Boolean).join('. Also, ') || undefined;
}

/** What a database alone lacks of the v2 keys, without a remedy. */
export function uncopiedV2Keys(
  store: V2Store,
  database: CopyContext['database'],
  nowMs: number,
): string | undefined {
  const member = { servesV2: true, discardsV2Keys: false };
  return checkKeys(store, { database, member, nowMs })?.problem;
}

function checkKeys(
  { tree }: V2Store,
  { database, member, nowMs }: CopyContext,
): { readonly problem: string; readonly advice: string } | undefined {
  if (tree.isPartial && member.servesV2)
    return {
      problem:
        'the v2 keys of etcd 3.5 are unknown, because etcd-ts 0.3.0 or older left them out of a snapshot',
      advice: `; stop the v2 clients, run \`etcdctl copy-v2\` against a 3.5 member if its keys have changed, and ${DISCARD}, which keeps the copy`,
    };
  const isLive = (expirationMs: number): boolean =>
    expirationMs === 0 || expirationMs > nowMs + EXPIRATION_SLACK_MS;
  const root = tree.get(KEYS_PATH) ?? fail('the root of the keys cannot be deleted');
  const copy = readCopy(database);
  const markerPath = V2_COPIED_KEY.slice(V2_PREFIX.length);
  // Release 0.3.0 left the marker empty.
  const copiedIndex = Number((copy.get(markerPath)?.value ?? '0') || Number.POSITIVE_INFINITY);
  const isComplete = copy.delete(markerPath);
  // Only a leader of 3.5 expires v2 keys, so a key can outlast its copy. The clock may be wrong, and
  // never excuses a key that was written after the copy.
  const needsCopy = (node: TreeNode): boolean =>
    node.modifiedIndex > copiedIndex || isLive(expirationMsOf(node));
  const nodes = subtree(root, needsCopy).slice(1);
  const files = nodes.filter(({ children }) => children === undefined);
  if (!isComplete || copy.has(V2_COPYING_KEY.slice(V2_PREFIX.length))) {
    if (files.length === 0) return undefined;
    return {
      problem: `the cluster has v2 keys that were not copied completely (${listOf(files.map(pathOf))})`,
      advice: `; ${copyAdvice(files)}, or ${DISCARD} to lose them`,
    };
  }
  const changed = nodes
    .filter((node) => node.children === undefined || !node.path.includes('/_'))
    .filter((node) => !isCopyOf(node, copy.get(pathOf(node))));
  const existing = new Set(subtree(root).map(pathOf));
  const endedLeases = new Set(
    [...copy.values()].filter((node) => !isLive(node.expirationMs)).map(({ lease }) => lease),
  );
  const deleted = [...(tree.isPartial ? [] : copy)]
    .filter(([path, { lease }]) => !existing.has(path) && !(lease !== 0n && endedLeases.has(lease)))
    .map(([path]) => path);
  if (changed.length + deleted.length === 0) return undefined;
  const problem = `the v2 keys differ from their copy (${listOf([...changed.map(pathOf), ...deleted])})`;
  // After a restore the v2 store is empty too, and the copy is all that is left.
  const advice =
    files.length === 0
      ? `: Go etcd has none. To keep the copy, ${DISCARD}; only if clients deleted all v2 keys, run \`etcdctl del --prefix ${V2_PREFIX}/\` on Go etcd`
      : `; ${copyAdvice(files)} again, which says how to replace the old copy, or ${DISCARD} to keep the copy as it is`;
  return { problem, advice };
}

function readCopy(database: CopyContext['database']): Map<string, V2Node> {
  const nodes = new Map<string, V2Node>();
  if (database === undefined) return nodes;
  const { backend, index } = database;
  const cursor = new TreeCursor();
  for (let more = index.seek(cursor, `${V2_PREFIX}/`); more; more = index.tree.step(cursor)) {
    const id = index.tree.current(cursor);
    if (!index.key(id).startsWith(`${V2_PREFIX}/`)) break;
    if (!index.get(id, Number.MAX_SAFE_INTEGER)) continue;
    const record = backend.getRevision(index.foundMain, index.foundSub);
    if (record === undefined) continue;
    const node = decodeNode(decodeKeyValue(record));
    nodes.set(comparable(fromUtf8(fromLatin1(node.path))), node);
  }
  return nodes;
}

function isCopyOf(node: TreeNode, copy: V2Node | undefined): boolean {
  return (
    copy !== undefined &&
    copy.isDirectory === (node.children !== undefined) &&
    Math.abs(copy.expirationMs - expirationMsOf(node)) <= EXPIRATION_SLACK_MS &&
    comparable(fromUtf8(fromLatin1(copy.value))) === comparable(node.value)
  );
}

/** Go and Node.js replace invalid UTF-8 with different numbers of U+FFFD. */
function comparable(text: string): string {
  return text.replace(/\ufffd+/g, '\ufffd');
}

function pathOf({ path }: TreeNode): string {
  return comparable(path.slice(KEYS_PATH.length));
}

function expirationMsOf({ expirationNs }: TreeNode): number {
  return Number(expirationNs / 1_000_000n);
}

function copyAdvice(files: readonly TreeNode[]): string {
  // A listing of a hidden directory leaves out the hidden names below it, too.
  const hidden = new Set(files.flatMap((file) => /^.*\/_[^/]*/s.exec(pathOf(file)) ?? []));
  const flag =
    hidden.size === 0 ? '' : ` (with --hidden for ${listOf([...hidden], SHOWN_HIDDEN_PATHS)})`;
  return `stop the v2 clients, run Go etcd with --enable-v2 as before, and run \`etcdctl copy-v2\`${flag}`;
}

function listOf(paths: readonly string[], countMax = SHOWN_PATHS): string {
  const shown = paths.slice(0, countMax).map((path) => JSON.stringify(path));
  const rest = paths.length - shown.length;
  return `${shown.join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}
