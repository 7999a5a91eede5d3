// Our etcdutl does to files what the real one does, and says the same: the same command lines, each
// binary on copies of the same files. test/interop/differences.yaml has the exceptions.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { etcdctlAt } from '../../../harness/cluster-processes.js';
import type { Command } from './etcdctl-commands.js';
import { ETCDUTL_COMMANDS } from './etcdutl-commands.js';
import { runEtcdutl } from './etcdutl-run.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { ROOT } from '../../../harness/oracles.js';
import { GO_ETCD, GO_ETCDUTL, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { readDifferences } from '../../../../tools/differential/accepted.js';

const DIFFERENCES = readDifferences().map(({ id }) => id);
const BINARIES = { theirs: GO_ETCDUTL, ours: join(ROOT, 'bin', 'etcdutl') };

test('our etcdutl prints what the real one prints', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'our-etcdutl');
  await makeFiles(t, join(folder, 'theirs'));
  cpSync(join(folder, 'theirs'), join(folder, 'ours'), { recursive: true });
  const wrong: string[] = [];
  for (const command of ETCDUTL_COMMANDS) wrong.push(...(await complaintsOf(folder, command)));
  console.log(`ran ${ETCDUTL_COMMANDS.length} commands, ${wrong.length} differences`);
  assert.deepEqual(wrong, [], wrong.join('\n'));
  await t.test("get reads Go etcd's snapshot and data directory", () => {
    for (const name of ['s.db', 'member']) {
      const args = ['get', join(folder, 'theirs', name), 'key0', 'key2', '--rev=9'];
      assert.equal(
        execFileSync(BINARIES.ours, args, { encoding: 'utf8' }),
        'key0\nvalue 5\nkey1\nvalue 6\n',
      );
    }
  });
});

async function complaintsOf(folder: string, command: Command): Promise<string[]> {
  const [theirs, ours] = await Promise.all(
    (['theirs', 'ours'] as const).map((side) =>
      runEtcdutl({ etcdutl: BINARIES[side], cwd: join(folder, side), command }),
    ),
  );
  const line = `etcdutl ${command.args.join(' ')}`;
  if (theirs?.status !== (command.status ?? 0)) {
    return [`${line}: the real etcdutl: exit ${theirs?.status}, ${theirs?.stderr}`];
  }
  const differences = (['status', 'stdout', 'stderr'] as const)
    .filter((part) => theirs[part] !== ours?.[part])
    .map((part) => {
      const [expected, got] = [theirs[part], ours?.[part]].map((value) => JSON.stringify(value));
      return `${line}: ${part}\n  theirs ${expected}\n  ours   ${got}`;
    });
  const { differs } = command;
  if (differs === undefined) return differences;
  if (differences.length === 0) return [`${line}: no difference ${differs}`];
  const isExplained = DIFFERENCES.includes(differs);
  return isExplained ? [] : [`${line}: test/interop/differences.yaml has no row ${differs}`];
}

/** What etcdutl-commands.ts names: by the real server, with some of everything in it. */
async function makeFiles(t: TestContext, folder: string): Promise<void> {
  const member = await startServer(t, { binary: GO_ETCD, dataDir: join(folder, 'member') });
  await member.untilStorageVersion();
  const etcdctl = (...args: string[]): Promise<string> => etcdctlAt(member.clientUrl, ...args);
  for (let i = 0; i < 8; i++) await etcdctl('put', `key${i % 5}`, `value ${i}`);
  await etcdctl('del', 'key1');
  await etcdctl('user', 'add', 'u', '--no-password');
  await etcdctl('compaction', '6');
  for (let i = 0; i < 5; i++) await etcdctl('put', `more${i}`, 'x'.repeat(2000));
  const snapshot = join(folder, 's.db');
  await etcdctl('snapshot', 'save', snapshot);
  await member.stop();
  const bytes = readFileSync(snapshot);
  const altered = Buffer.from(bytes);
  const place = altered.indexOf('x'.repeat(100));
  altered.writeUInt8(altered.readUInt8(place) ^ 1, place);
  const files = {
    'h.db': bytes,
    'cut.db': Buffer.concat([bytes.subarray(0, bytes.length - 4096 - 32), bytes.subarray(-32)]),
    'pages.db': bytes.subarray(0, bytes.length - 32),
    'altered.db': altered,
    garbage: Buffer.alloc(100_000, 'garbage'),
    empty: Buffer.alloc(0),
    short: Buffer.alloc(10),
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
}
