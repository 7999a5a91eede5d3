// The body of a `.snap` file: etcd's old "v2 store" as JSON, holding the membership, and the keys
// of etcd 3.5 while the cluster has them.
//
// Version 3.7 writes it and never reads it; members up to 3.6 load it at start, so without it a
// data directory could not go back to them. The tree is
// /0/members/<id>/{attributes,raftAttributes}, /0/removed_members/<id>, /0/version and an empty /1.
// The event history is a ring of 1000 places; an empty one is as good to the reader as the real
// one's last events. Source: etcd 3.6 server/etcdserver/api/v2store,
// server/etcdserver/api/membership/storev2.go.

import { utf8 } from '../../base/bytes.js';
import { hex } from '../../base/units.js';
import { type MemberRecord, urlsJson } from '../../cluster/member-record.js';
import { quotedForPages } from '../../wire/json/json-write.js';
import { subtreeJson } from '../v2-store/v2-json.js';
import type { V2Tree } from '../v2-store/v2-tree.js';

const HISTORY_PLACES = 1000;
const NEVER = '0001-01-01T00:00:00Z';

export function v2MembershipJson(cluster: {
  readonly members: readonly MemberRecord[];
  readonly removedIds: readonly bigint[];
  /** `3.7.0`; undefined before it is decided. */
  readonly version: string | undefined;
  readonly carried?: V2Tree | undefined;
}): Uint8Array {
  const writer = new TreeWriter();
  const members = cluster.members.map((member) => ({
    name: hex(member.id),
    json: writer.directory(`/0/members/${hex(member.id)}`, memberNodes(writer, member)),
  }));
  const removed = cluster.removedIds.map((id) => ({
    name: hex(id),
    json: writer.leaf(`/0/removed_members/${hex(id)}`, ''),
  }));
  const machine = [{ name: 'members', json: writer.directory('/0/members', members) }];
  if (removed.length > 0) {
    machine.push({
      name: 'removed_members',
      json: writer.directory('/0/removed_members', removed),
    });
  }
  if (cluster.version !== undefined) {
    machine.push({ name: 'version', json: writer.leaf('/0/version', cluster.version) });
  }
  const { carried } = cluster;
  const others = carried
    ? [...(carried.root.children ?? [])].map(([name, node]) => ({ name, json: subtreeJson(node) }))
    : [{ name: '1', json: writer.directory('/1', []) }];
  const root = writer.directory('/', [
    { name: '0', json: writer.directory('/0', machine) },
    ...others,
  ]);
  const isOld = /^3\.[1-5]\./.test(cluster.version ?? '');
  const extent = carried ? (carried.isPartial ? 'part' : 'all') : isOld ? 'none' : undefined;
  return utf8(storeJson(root, carried?.index ?? writer.lastIndex, extent));
}

interface Node {
  readonly name: string;
  readonly json: string;
}

function memberNodes(writer: TreeWriter, member: MemberRecord): Node[] {
  const path = `/0/members/${hex(member.id)}`;
  const learner = member.isLearner ? ',"isLearner":true' : '';
  const raft = `{"peerURLs":${urlsJson(member.peerUrls)}${learner}}`;
  const nodes = [{ name: 'raftAttributes', json: writer.leaf(`${path}/raftAttributes`, raft) }];
  if (member.name !== '' || member.clientUrls.length > 0) {
    const urls = member.clientUrls.length > 0 ? `,"clientURLs":${urlsJson(member.clientUrls)}` : '';
    const attributes = `{"name":${quotedForPages(member.name)}${urls}}`;
    nodes.unshift({ name: 'attributes', json: writer.leaf(`${path}/attributes`, attributes) });
  }
  return nodes;
}

/** Writes nodes and counts their creation, as the v2 store's index did. */
class TreeWriter {
  lastIndex = 0;

  leaf(path: string, value: string): string {
    this.lastIndex += 1;
    return nodeJson({ path, index: this.lastIndex, value, children: 'null' });
  }

  directory(path: string, children: readonly Node[]): string {
    const list = children.map((child) => `${quotedForPages(child.name)}:${child.json}`).join(',');
    return nodeJson({ path, index: 0, value: '', children: `{${list}}` });
  }
}

function nodeJson(node: {
  readonly path: string;
  readonly index: number;
  readonly value: string;
  readonly children: string;
}): string {
  return (
    `{"Path":${quotedForPages(node.path)},"CreatedIndex":${node.index},"ModifiedIndex":${node.index},` +
    `"ExpireTime":"${NEVER}","Value":${quotedForPages(node.value)},"Children":${node.children}}`
  );
}

function storeJson(root: string, lastIndex: number, carried: string | undefined): string {
  const places = new Array<string>(HISTORY_PLACES).fill('null').join(',');
  const queue = `{"Events":[${places}],"Size":0,"Front":0,"Back":0,"Capacity":${HISTORY_PLACES}}`;
  // Watchers of carried keys must learn that the earlier events are gone.
  const startIndex = carried ? lastIndex + 1 : 0;
  const hub = `{"EventHistory":{"Queue":${queue},"StartIndex":${startIndex},"LastIndex":${lastIndex}}}`;
  const counts = [
    'gets',
    'sets',
    'delete',
    'update',
    'create',
    'compareAndSwap',
    'compareAndDelete',
  ]
    .map((name) => `"${name}Success":0,"${name}Fail":0`)
    .join(',');
  const stats = `{${counts},"expireCount":0,"watchers":0}`;
  return (
    `{"Root":${root},"WatcherHub":${hub},"CurrentIndex":${lastIndex},` +
    `"Stats":${stats},"CurrentVersion":2${carried ? `,"Carried":"${carried}"` : ''}}`
  );
}
