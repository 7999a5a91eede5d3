// Log entries and snapshot files as etcd 3.6 and older write them. Members are letters, as in repair-world.ts.

import { memberJson, promotionJson } from '../../src/cluster/member-record.js';
import { encodeSnapshotFile } from '../../src/storage/snapshot-file.js';
import * as raftpb from '../../src/wire/gen/raftpb.js';
import { memberOf, membersOf } from './repair-world.js';

export function confStateOf(letters) {
  const ids = (isLearner) =>
    membersOf(letters).flatMap((member) => (member.isLearner === isLearner ? member.id : []));
  return raftpb.newConfState({ voters: ids(false), learners: ids(true) });
}

function nodeOf(Path, content) {
  const node = { Path, CreatedIndex: 1, ModifiedIndex: 1, ExpireTime: '0001-01-01T00:00:00Z' };
  if (typeof content === 'string') return { ...node, Value: content, Children: null };
  const prefix = Path === '/' ? '' : Path;
  const children = Object.entries(content).map(([name, one]) => [
    name,
    nodeOf(`${prefix}/${name}`, one),
  ]);
  return { ...node, Value: '', Children: Object.fromEntries(children) };
}

export function snapshotFileOf({
  index,
  members,
  version = '3.5.0',
  keys = {},
  isByGo = true,
  ...confState
}) {
  const records = membersOf(members).map((member) => [
    member.name,
    { attributes: memberJson(member).replace(/"id":\d+,/, '') },
  ]);
  const store = {
    Root: nodeOf('/', { 0: { version, members: Object.fromEntries(records) }, 1: keys }),
    CurrentIndex: 1,
    WatcherHub: { EventHistory: { Queue: { Size: isByGo ? 1 : 0 } } },
  };
  const metadata = { index, term: 1, confState: { ...confStateOf(members), ...confState } };
  return encodeSnapshotFile({ data: Buffer.from(JSON.stringify(store)), metadata });
}

/** `+b` adds, `^b` promotes and `-b` removes a member. */
export function changeOf(index, [sign, letter]) {
  const member = memberOf(letter);
  const { addNode, removeNode } = raftpb.ConfChangeType;
  const json = sign === '^' ? promotionJson(member.id) : memberJson(member);
  const change = {
    type: sign === '-' ? removeNode : addNode,
    nodeId: member.id,
    context: Buffer.from(json),
  };
  const data = raftpb.encodeConfChange(raftpb.newConfChange(change));
  return { type: raftpb.EntryType.confChange, term: 1, index, data };
}
