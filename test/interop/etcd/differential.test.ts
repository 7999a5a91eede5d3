// Our server and the real one get the same requests and must give the same answers; the differences
// that we want are rows of test/interop/differences.yaml. The judge itself is judged first: two real servers
// must show no difference at all, and a planted one must be found. The tables need no two real
// ones: a false alarm in them would show where ours is compared.

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { SIGNED_TOKENS_SECRET } from '../../../tools/differential/tables/signed-tokens.js';
import type { MemberProcess } from '../../harness/member-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findInteropProgram, OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, skip } from '../../harness/go-etcd.js';
import { newMember } from '../../harness/built-server.js';
import { countFrom, SEED } from '../../harness/run-settings.js';

const TOOL = join(ROOT, 'dist', 'tools', 'differential', 'main.js');
const RANDOM = String(countFrom('DIFFERENTIAL_RANDOM', 2000, { deep: 10_000 }));
/** It only ends a hang, so it grows with the number of requests. */
const TOOL_TIMEOUT_MS = 600_000 + 100 * Number(RANDOM);
/** The real member's disk is not under test here, and its fsync is most of the time. */
const REAL_FLAGS = ['--unsafe-no-fsync'];
/** Rows wait for the progress that a watcher is told of by the clock, and log in all the time. */
const BOTH_FLAGS = ['--watch-progress-notify-interval', '1s', '--bcrypt-cost', '4'];

/** Two fresh members of one name: theirs is real, ours is `binary`. */
async function startPair(
  t: TestContext,
  binary: string,
  flags: readonly string[],
  shared: readonly string[] = [],
) {
  const both = [...BOTH_FLAGS, ...shared];
  const theirs = newMember(t, { binary: GO_ETCD, flags: [...REAL_FLAGS, ...both] });
  const ours = newMember(t, { binary, flags: [...flags, ...both] });
  await Promise.all([theirs.start(), ours.start()]);
  for (const member of [theirs, ours]) await member.untilStorageVersion();
  return { theirs, ours };
}

interface ToolRun {
  readonly status: number | null;
  readonly output: string;
}

function runTool(
  pair: { readonly theirs: MemberProcess; readonly ours: MemberProcess },
  flags: readonly string[],
): Promise<ToolRun> {
  return new Promise((resolve) => {
    const { theirs, ours } = pair;
    const urls = ['--theirs', theirs.clientUrl, '--ours', ours.clientUrl];
    const tool = spawn(process.execPath, ['--enable-source-maps', TOOL, ...urls, ...flags], {
      timeout: TOOL_TIMEOUT_MS,
    });
    let output = '';
    const append = (text: Buffer): void => {
      output += text.toString();
    };
    tool.stdout.on('data', append);
    tool.stderr.on('data', append);
    tool.on('close', (status) => resolve({ status, output }));
  });
}

test('the schema of the tool is what the real etcd registers', { skip }, () => {
  const program = findInteropProgram('schema') ?? '';
  const printed = spawnSync(program, { encoding: 'utf8' }).stdout;
  const carried = readFileSync(join(ROOT, 'tools', 'differential', 'schema.txt'), 'utf8');
  assert.equal(carried, printed, 'print it anew: go run ./schema > tools/differential/schema.txt');
});

test('two real servers do not differ', { skip }, async (t) => {
  const pair = await startPair(t, GO_ETCD, REAL_FLAGS);
  const { status, output } = await runTool(pair, ['--identical', '--random', '1000']);
  console.log(output);
  assert.equal(status, 0);
});

test('a planted difference is found', { skip }, async (t) => {
  const pair = await startPair(t, GO_ETCD, REAL_FLAGS);
  const flags = ['put', 'r/a', 'planted', '--endpoints', pair.ours.clientUrl];
  assert.equal(spawnSync(GO_ETCDCTL, flags).status, 0);
  const { status, output } = await runTool(pair, ['--identical', '--tables', '--only', 'range']);
  assert.equal(status, 1);
  assert.match(output, /^DIFFERENT range: set up: first version of a/m);
  assert.match(output, /header\.revision/);
});

const RUNS = {
  all: ['--tables', '--random', RANDOM],
  signed: ['--tables', '--only', 'signed-tokens'],
  expired: ['--tables', '--only', 'expired-tokens'],
  zero: ['--tables', '--only', 'compact-zero'],
};

async function compare(
  t: TestContext,
  flags: readonly string[],
  shared: readonly string[] = [],
  ourFlags: readonly string[] = [],
): Promise<void> {
  const isReal = OUR_ETCD === GO_ETCD;
  const pair = await startPair(t, OUR_ETCD, isReal ? REAL_FLAGS : ourFlags, shared);
  const own = ['--seed', String(SEED + 20_240_606), ...(isReal ? ['--identical'] : [])];
  const { status, output } = await runTool(pair, [...flags, ...own]);
  assert.equal(status, 0, output);
  console.log(output);
}

test('our server answers as the real one does', { skip }, (t) => compare(t, RUNS.all));

test('our server answers as the real one does: signed tokens', { skip }, (t) => {
  const path = join(temporaryFolder(t, 'secret'), 'secret');
  writeFileSync(path, SIGNED_TOKENS_SECRET);
  const flags = ['--auth-token', `jwt,sign-method=HS256,priv-key=${path},ttl=1h`];
  // Some of these tokens name no user, or predate its password. The flag must restore every response.
  return compare(t, RUNS.signed, flags, ['--auth-strict-revocation=false']);
});

test('our server answers as the real one does: expired tokens', { skip }, (t) =>
  compare(t, RUNS.expired, ['--auth-token-ttl', '1']),
);

test('our server answers as the real one does: compaction 0', { skip }, (t) =>
  compare(t, RUNS.zero),
);
