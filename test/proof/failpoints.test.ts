// Every failpoint of the test build is reached, and the released server has none.
// `npm run robustness` injects the faults themselves.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { etcdctlAt, foundersIn } from '../harness/cluster-processes.js';
import { buildWithFailpoints } from '../harness/crashes/failpoint-build.js';
import { eventually } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { freePort } from '../harness/free-port.js';
import { findOracles, ROOT, skipWithout } from '../harness/oracles.js';

/** The failpoints at which etcd's robustness suite kills a member, and those at which it delays one. */
const PANICS = `afterCommit afterStartDBTxn afterWritebackBuf applyBeforeOpenSnapshot beforeCommit
  beforeStartDBTxn beforeWritebackBuf commitAfterPreCommitHook commitBeforePreCommitHook
  compactAfterCommitBatch compactAfterCommitScheduledCompact compactAfterSetFinishedCompact
  compactBeforeCommitBatch compactBeforeCommitScheduledCompact compactBeforeSetFinishedCompact
  defragBeforeCopy defragBeforeRename raftAfterApplySnap raftAfterSave raftAfterSaveSnap
  raftAfterWALRelease raftBeforeApplySnap raftBeforeFollowerSend raftBeforeLeaderSend raftBeforeSave
  raftBeforeSaveSnap`.split(/\s+/);
const SLEEPS =
  'beforeApplyOneConfChange beforeSendWatchResponse raftAfterSave raftBeforeSave'.split(' ');

test('the released bundles have no failpoint code', () => {
  for (const name of ['etcd.cjs', 'embed.cjs']) {
    const code = readFileSync(join(ROOT, 'dist', 'bin', name), 'utf8');
    assert.ok(!/GOFAIL|["']raftBeforeSave["']/.test(code), name);
  }
});

test('each failpoint is reached', { skip: skipWithout(findOracles()) }, async (t) => {
  const folder = temporaryFolder(t, 'failpoints');
  const server = buildWithFailpoints(folder);
  const log = join(folder, 'reached');
  const endpoint = `127.0.0.1:${await freePort()}`;
  const launcher = (name: string, variables: string): string => {
    const script = `#!/bin/sh\nFAILPOINTS_LOG='${log}' ${variables} exec '${server}' "$@"\n`;
    writeFileSync(join(folder, name), script, { mode: 0o755 });
    return join(folder, name);
  };
  const terms = (names: string[], action: string) => names.map((name) => `${name}=${action}`);
  const printing = launcher('prints', `GOFAIL_FAILPOINTS='${terms(PANICS, 'print').join(';')}'`);
  const sleeps = terms(SLEEPS, 'sleep("1ms")').join(';');
  const sleeping = launcher('sleeps', `GOFAIL_HTTP=${endpoint} GOFAIL_FAILPOINTS='${sleeps}'`);
  const flags = [
    '--snapshot-count=2',
    '--snapshot-catchup-entries=1',
    '--compaction-batch-limit=2',
    '--initial-cluster-wait=false',
  ];
  const cluster = await foundersIn(folder, { binaries: [printing, sleeping, printing], flags });
  t.after(() => cluster.kill9());
  const [first, second, late] = [cluster.member(0), cluster.member(1), cluster.member(2)];
  first.spawn();
  await second.start();
  await cluster.lead(first.name);

  for (let i = 0; i < 8; i++) await etcdctlAt(first.clientUrl, 'put', 'key', `${i}`);
  const body = JSON.stringify({ create_request: { key: btoa('key'), start_revision: 2 } });
  const watch = await fetch(`${second.clientUrl}/v3/watch`, { method: 'POST', body });
  await etcdctlAt(first.clientUrl, 'compact', '--physical', '8');
  await etcdctlAt(first.clientUrl, 'defrag');
  await late.start();
  const expected = [...terms(PANICS, 'print'), ...terms(SLEEPS, 'sleep')].sort();
  const reached = () => [...new Set(readFileSync(log, 'utf8').trim().split('\n'))].sort();
  await eventually(() => assert.deepEqual(reached(), expected));
  await watch.body?.cancel();

  const listed = (await (await fetch(`http://${endpoint}`)).text()).match(/^\w+/gm);
  assert.deepEqual(new Set(listed), new Set([...PANICS, ...SLEEPS]));
  await fetch(`http://${endpoint}/beforeWritebackBuf`, { method: 'PUT', body: 'panic' });
  await etcdctlAt(first.clientUrl, 'put', 'key', 'last');
  assert.equal((await second.ended(30_000)).signal, 'SIGKILL');
});
