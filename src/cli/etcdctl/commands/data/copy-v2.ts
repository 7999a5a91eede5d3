// `copy-v2`: copies the v2 keys of etcd 3.5 into the v3 keys that --enable-v2 serves.

import { encodeNode } from '../../../../wire/v2-node.js';
import {
  NO_ACTION,
  type NodeJson,
  pathsTo,
  subtreeOf,
  V2_PREFIX,
} from '../../../../api/v2/v2-nodes.js';
import { V2_COPIED_KEY, V2_COPYING_KEY } from '../../../../base/key-space.js';
import { BatchWriter, DEFAULT_TXN_OPS } from '../../../../transfer/batch-writer.js';
import type { Remote } from '../../../../transfer/remote.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { keyCountText } from '../../../command/key-count.js';
import { bytesOf, quote } from '../../../command/go-text.js';
import { fetchText } from '../../doctor/probe.js';
import type { Invocation } from '../../invocation.js';
import { remoteOf } from '../remotes.js';
import { failureOf } from './export.js';
import { importTarget } from './import.js';
import { rehearseImport } from '../../../../client/admin/import.js';

const DELETE_COMMAND = `"etcdctl del --prefix ${V2_PREFIX}/"`;
const FROM_HINT = 'if etcd 3.5 is at another URL, add --from URL';
const LISTING_BYTES_MAX = 500_000_000;

export async function copyV2(call: Invocation): Promise<void> {
  const remote = remoteOf(call, 'copy-v2', await call.connect(undefined));
  const existing = await existingKeys(call, remote);
  // The source is read before any advice to delete: the existing keys may be the only copy.
  const { nodes, isProtected } = await readSource(call, (cause) =>
    refusal(existing?.description, cause),
  );
  if (existing !== undefined) throw refusal(existing.description, existing.advice);
  if (isProtected) await checkAuthentication(call, remote);
  let outcome = 'nothing was copied';
  try {
    const largestHeader = { expirationMs: Number.MAX_SAFE_INTEGER };
    const records = [...nodes].map(([path, node]) => recordOf(path, node, largestHeader));
    await rehearseImport(
      importTarget(remote, () => undefined),
      records,
    );
    outcome = `the copy is incomplete; before you repeat it, run ${DELETE_COMMAND}`;
    await write(remote, nodes);
  } catch (error) {
    throw failureOf(error, '', outcome);
  }
  call.say(`copied ${nodes.size} keys and directories`);
  call.warn(
    'Warning: the v2 API does not list names that start with "_"; only those given with --hidden were copied',
  );
}

function refusal(existing: string | undefined, cause: string): Failure {
  const text = existing === undefined ? cause : `${existing}; ${cause}`;
  return new Failure(ExitCode.error, `nothing was copied: ${text}`);
}

/** In the source's own cluster, etcd-ts members refuse to serve the copy anonymously. */
async function checkAuthentication(call: Invocation, { client }: Remote): Promise<void> {
  const problem = 'the source has v2 authentication, and its users and roles are not copied';
  if (call.flags.text('from') === '') {
    call.warn(`Warning: ${problem}; only v3 authentication protects the copy`);
  } else if (!(await client.rpc.auth.authStatus({}, call.limit)).enabled) {
    throw refusal(problem, 'enable authentication on the destination, or add --allow-anonymous');
  }
}

async function existingKeys(
  call: Invocation,
  { client }: Remote,
): Promise<{ description: string; advice: string } | undefined> {
  const countOf = async (range: { key: string }): Promise<number> =>
    (await client.rpc.kv.range({ ...range, countOnly: true }, call.limit)).count;
  const count = await countOf(subtreeOf(''));
  if (count === 0) return undefined;
  const keys = `the cluster already has ${keyCountText(count)} under ${V2_PREFIX}/`;
  if ((await countOf({ key: V2_COPYING_KEY })) > 0) {
    return {
      description: `${keys} from an unfinished copy`,
      advice: `unless it is still running, delete them first with ${DELETE_COMMAND}`,
    };
  }
  if ((await countOf({ key: V2_COPIED_KEY })) > 0) {
    return {
      description: `${keys} from a complete copy`,
      advice: `to replace it and lose every v2 write that etcd-ts has served since, first run ${DELETE_COMMAND}`,
    };
  }
  return {
    description: `${keys} that are not from a copy`,
    advice: 'copy into a cluster without them',
  };
}

function recordOf(
  path: string,
  { dir, value = '' }: NodeJson,
  { expirationMs }: { expirationMs: number },
): { key: string; value: Uint8Array } {
  const node = { isDirectory: dir === true, action: NO_ACTION, createdIndex: 0, expirationMs };
  return { key: V2_PREFIX + bytesOf(path), value: encodeNode({ ...node, value: bytesOf(value) }) };
}

async function write(remote: Remote, nodes: ReadonlyMap<string, NodeJson>): Promise<void> {
  const { rpc } = remote.client;
  const writer = new BatchWriter(
    ({ changes }, pack) => remote.txn({ success: pack(changes) }),
    DEFAULT_TXN_OPS,
  );
  /** The lease of each directory's contents, and when it expires. */
  const limits = new Map<string, { lease: bigint; expirationMs: number }>();
  await writer.add({ changes: [{ key: V2_COPYING_KEY, value: new Uint8Array() }] });
  let lastIndex = 0;
  // A parent sorts before its children.
  for (const path of [...nodes.keys()].sort()) {
    const node = nodes.get(path) ?? {};
    const { dir, ttl = 0, expiration, modifiedIndex = 0 } = node;
    lastIndex = Math.max(lastIndex, modifiedIndex);
    const expirationMs = expiration === undefined ? 0 : Date.parse(expiration);
    let limit = limits.get(path.slice(0, path.lastIndexOf('/'))) ?? {
      lease: 0n,
      expirationMs: Infinity,
    };
    if (expirationMs !== 0 && expirationMs < limit.expirationMs) {
      const { id } = await remote.retry((options) => rpc.lease.leaseGrant({ ttl }, options));
      limit = { lease: id, expirationMs };
    }
    if (dir) limits.set(path, limit);
    await writer.add({
      changes: [{ ...recordOf(path, node, { expirationMs }), lease: limit.lease }],
    });
    // Before a short lease can expire.
    if (expirationMs !== 0) await writer.flush();
  }
  await writer.flush();
  await writer.add({
    changes: [
      { key: V2_COPIED_KEY, value: Buffer.from(String(lastIndex)) },
      { key: V2_COPYING_KEY, value: undefined },
    ],
  });
  await writer.flush();
}

/** Every node by its path, and whether the copy needs authentication. */
async function readSource(
  call: Invocation,
  refuse: (cause: string) => Failure,
): Promise<{ nodes: Map<string, NodeJson>; isProtected: boolean }> {
  const { flags } = call;
  const source = flags.text('from') || (await call.endpoints())[0];
  const hint = flags.text('from') ? '' : `; ${FROM_HINT}`;
  const user = flags.text('from-user');
  const headers =
    user === ''
      ? []
      : [['Authorization', `Basic ${Buffer.from(user).toString('base64')}`] as const];
  const unreadable = (target: string, text: string | Error): Failure => {
    const cause = text instanceof Error ? text.message : quote(text.slice(0, 200).trim());
    return refuse(`cannot read ${target} from ${source}: ${cause}${hint}`);
  };
  // Later versions have no v2 store: what etcd-ts lists may be the destination's own keys.
  const versions = await fetchText(call, source, { target: '/version', ...call.limit });
  const [, version] = /"etcdserver":"(\d+\.\d+\.\d+)/.exec(String(versions)) ?? [];
  if (version === undefined) throw unreadable('/version', versions);
  if (!/^(2|3\.[0-5])\./.test(version))
    throw refuse(`${source} is etcd ${version}, which has no v2 store to copy${hint}`);
  const nodes = new Map<string, NodeJson>();
  const add = ({ nodes: children = [], ...node }: NodeJson): void => {
    for (const parent of pathsTo(node.key ?? ''))
      if (!nodes.has(parent)) nodes.set(parent, { dir: true });
    if (node.key !== undefined) nodes.set(node.key, node);
    for (const child of children) add(child);
  };
  // A comma that no hidden or absolute path follows is part of a name.
  const hidden = flags
    .list('hidden')
    .join()
    .split(/,(?=[/_,]|[^,]*\/_|$)/)
    .filter(Boolean);
  for (const path of ['', ...hidden]) {
    const names = path.split('/').filter(Boolean).map(encodeURIComponent);
    const target = `/v2/keys/${names.join('/')}?recursive=true&quorum=true`;
    const text = await fetchText(call, source, {
      target,
      headers,
      bodyBytesMax: LISTING_BYTES_MAX,
      ...call.limit,
    });
    if (typeof text === 'string' && text.startsWith('{"errorCode":100,')) {
      throw refuse(`${source} has no v2 key ${quote(path)}; correct --hidden`);
    }
    if (text instanceof Error || !text.startsWith('{"action":"get"'))
      throw unreadable(target, text);
    add(JSON.parse(text).node);
  }
  if (nodes.size === 0) throw refuse(`${source} lists no v2 keys${hint}`);
  if (flags.boolean('allow-anonymous')) return { nodes, isProtected: false };
  const target = '/v2/auth/enable';
  const auth = await fetchText(call, source, { target, headers, ...call.limit });
  const [, enabled] = /^\{"enabled":(true|false)\}/.exec(String(auth)) ?? [];
  if (enabled === undefined) throw unreadable(target, auth);
  return { nodes, isProtected: enabled === 'true' };
}
