// Our etcdctl prints what the real one prints: the same command lines, each binary on a server of
// its own that has seen the same commands, first two real servers, then two of ours. Output, errors
// and exit codes are compared; test/interop/differences.yaml has the exceptions.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  ADMINISTRATION_COMMANDS,
  type Command,
  KEY_COMMANDS,
  UPKEEP_COMMANDS,
} from './etcdctl-commands.js';
import { CRASHES, MISTAKES } from './etcdctl-mistakes.js';
import { type Printed, runEtcdctl } from './etcdctl-run.js';
import { ACCESS, SESSIONS } from './etcdctl-sessions.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, GO_ETCDUTL, skip } from '../../../harness/go-etcd.js';
import { newMember } from '../../../harness/built-server.js';
import { readDifferences } from '../../../../tools/differential/accepted.js';

const DIFFERENCES = readDifferences().map(({ id }) => id);
const OUR_ETCDCTL = join(ROOT, 'bin', 'etcdctl');

interface Endpoints {
  readonly binary: string | undefined;
  readonly real: string | undefined;
  readonly ours: string | undefined;
}

/** Commands that may run side by side, since none changes what another sees. */
const AT_ONCE = 3;
const READS =
  /^(get|watch|endpoint|member list|alarm list|lease (list|timetolive)|(user|role) (get|list)) /;

/** Reads that follow one another together, everything else by itself. */
function groupsOf(commands: readonly Command[]): Command[][] {
  const groups: Command[][] = [];
  let isOpen = false;
  for (const command of commands) {
    const isRead = READS.test(`${command.args.join(' ')} `);
    if (isRead && isOpen) groups.at(-1)?.push(command);
    else groups.push([command]);
    isOpen = isRead;
  }
  return groups;
}

async function compare(commands: readonly Command[], endpoints: Endpoints): Promise<void> {
  const wrong: string[] = [];
  const isAlone = endpoints.binary === undefined;
  for (const group of isAlone ? [[...commands]] : groupsOf(commands)) {
    const work = async (): Promise<void> => {
      for (let command = group.shift(); command !== undefined; command = group.shift()) {
        wrong.push(...(await complaintsOf(command, endpoints)));
      }
    };
    await Promise.all(Array.from({ length: Math.min(AT_ONCE, group.length) }, work));
  }
  console.log(`ran ${commands.length} commands, ${wrong.length} differences`);
  assert.deepEqual(wrong, [], wrong.join('\n'));
}

async function complaintsOf(command: Command, endpoints: Endpoints): Promise<string[]> {
  const [expected, got] = await Promise.all([
    runEtcdctl({ etcdctl: GO_ETCDCTL, endpoint: endpoints.real, command }),
    runEtcdctl({ etcdctl: OUR_ETCDCTL, endpoint: endpoints.ours, command }),
  ]);
  const line = `etcdctl ${command.args.join(' ')}`;
  const isOurServer = endpoints.binary === OUR_ETCD;
  const isSpecial = isOurServer && command.differsOnOurs !== undefined;
  if (!isSpecial && expected.status !== (command.status ?? 0)) {
    return [`${line}: the real etcdctl: exit ${expected.status}, ${expected.stderr}`];
  }
  const differences = differencesOf(line, expected, got);
  const { differs } = command;
  if (differs === undefined) return differences;
  if (differences.length === 0) return [`${line}: no difference ${differs}`];
  const isExplained = DIFFERENCES.includes(differs);
  return isExplained ? [] : [`${line}: test/interop/differences.yaml has no row ${differs}`];
}

function differencesOf(line: string, expected: Printed, got: Printed): string[] {
  const parts = ['status', 'stdout', 'stderr'] as const;
  return parts
    .filter((part) => expected[part] !== got[part])
    .map((part) => {
      const [theirs, ours] = [expected[part], got[part]].map((value) => JSON.stringify(value));
      return `${line}: ${part}\n  theirs ${theirs}\n  ours   ${ours}`;
    });
}

async function startTwo(t: TestContext, binary: string): Promise<Endpoints> {
  const folder = temporaryFolder(t, 'our-etcdctl');
  const members = ['real', 'ours'].map((name) =>
    newMember(t, { binary, dataDir: join(folder, name), flags: ['--bcrypt-cost=4'] }),
  );
  await Promise.all(members.map((member) => member.start()));
  for (const member of members) await member.untilStorageVersion();
  const [real, ours] = members.map((member) => member.clientUrl);
  return { binary, real, ours };
}

test('our etcdctl: help and mistakes', { skip }, () =>
  compare(MISTAKES, { binary: undefined, real: undefined, ours: undefined }),
);

test('our etcdctl on the real server', { skip }, async (t) => {
  const endpoints = await startTwo(t, GO_ETCD);
  const commands = [...KEY_COMMANDS, ...UPKEEP_COMMANDS, ...ADMINISTRATION_COMMANDS, ...CRASHES];
  await compare(commands, endpoints);
});

test('our etcdctl: watches, locks, elections', { skip }, async (t) => {
  await compare(SESSIONS, await startTwo(t, GO_ETCD));
});

test('our etcdctl: users and roles', { skip }, async (t) => {
  await compare(ACCESS, await startTwo(t, GO_ETCD));
});

test('our etcdctl: a snapshot is what the real one saves', { skip }, async (t) => {
  for (const binary of [GO_ETCD, OUR_ETCD]) await compareSnapshots(t, binary);
});

async function compareSnapshots(t: TestContext, binary: string): Promise<void> {
  const { real: endpoint } = await startTwo(t, binary);
  const folder = temporaryFolder(t, 'snapshot');
  const put: Command = { args: ['put', 'a', 'b'] };
  await runEtcdctl({ etcdctl: GO_ETCDCTL, endpoint, command: put });
  const told: string[] = [];
  for (const etcdctl of [GO_ETCDCTL, OUR_ETCDCTL]) {
    const path = join(folder, 'snapshot.db');
    const command: Command = { args: ['snapshot', 'save', path] };
    const { status, stdout, stderr } = await runEtcdctl({ etcdctl, endpoint, command });
    assert.equal(status, 0, stderr);
    const checked = spawnSync(GO_ETCDUTL, ['snapshot', 'status', path]);
    told.push(`${stdout}${stderr}${checked.stdout}${checked.stderr}`);
    assert.deepEqual(readdirSync(folder), ['snapshot.db']);
  }
  assert.equal(told[1], told[0]);
}

test('our etcdctl on our server', { skip }, async (t) => {
  const commands = [...KEY_COMMANDS, ...UPKEEP_COMMANDS, ...ADMINISTRATION_COMMANDS, ...ACCESS];
  await compare(commands, await startTwo(t, OUR_ETCD));
});
