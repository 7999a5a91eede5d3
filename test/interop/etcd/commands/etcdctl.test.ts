// The real etcdctl against our server prints what it prints against the real one: every command of
// the list is run on both, and output, errors and exit codes are compared. Ids, sizes, terms,
// addresses and times are replaced, nothing else.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { MemberProcess } from '../../../harness/member-process.js';
import {
  ADMINISTRATION_COMMANDS,
  type Command,
  KEY_COMMANDS,
  UPKEEP_COMMANDS,
} from './etcdctl-commands.js';
import { type Printed, runEtcdctl } from './etcdctl-run.js';
import { ACCESS } from './etcdctl-sessions.js';
import { GO_ETCD, GO_ETCDCTL, skip } from '../../../harness/go-etcd.js';
import { newMember } from '../../../harness/built-server.js';

function run(member: MemberProcess, command: Command): Promise<Printed> {
  return runEtcdctl({ etcdctl: GO_ETCDCTL, endpoint: member.clientUrl, command });
}

async function compare(t: TestContext, commands: readonly Command[]): Promise<void> {
  const theirs = newMember(t, { binary: GO_ETCD });
  const ours = newMember(t);
  await Promise.all([theirs.start(), ours.start()]);
  for (const member of [theirs, ours]) await member.untilStorageVersion();
  let ran = 0;
  const wrong: string[] = [];
  for (const command of commands) {
    const [expected, got] = await Promise.all([run(theirs, command), run(ours, command)]);
    ran += 1;
    const line = `etcdctl ${command.args.join(' ')}`;
    if (expected.status !== (command.status ?? 0)) {
      wrong.push(`${line}: the real server: exit ${expected.status}, ${expected.stderr}`);
    }
    const isEqual = JSON.stringify(expected) === JSON.stringify(got);
    const { differsOnOurs } = command;
    if (isEqual !== (differsOnOurs !== undefined)) continue;
    wrong.push(`${line}\n  theirs ${JSON.stringify(expected)}\n  ours   ${JSON.stringify(got)}`);
  }
  console.log(`ran ${ran} of ${commands.length} commands, ${wrong.length} differ`);
  assert.deepEqual(wrong, [], wrong.join('\n'));
}

test('etcdctl prints the same against both servers: keys', { skip }, (t) =>
  compare(t, [...KEY_COMMANDS, ...UPKEEP_COMMANDS]),
);

test('etcdctl prints the same against both servers: users and roles', { skip }, (t) =>
  compare(t, [...ADMINISTRATION_COMMANDS, ...ACCESS]),
);
