// What the programs print after a typing error, and without a quorum.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { startCluster, statusOf } from '../../harness/cluster-processes.js';
import { until } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { clientOf } from '../../harness/open-client.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { shell, startShell } from '../../harness/shell.js';

test('a mistyped subcommand or flag fails, and names the nearest one', async (t) => {
  const options = { cwd: temporaryFolder(t, 'mistakes') };
  for (const [line, message] of [
    ['etcdctl snapshot backup x.db', /^Error: unknown command "backup".*\nHint: .*snapshot save"/],
    ['etcdctl snapshot "" x.db', /^Error: unknown command "" .*; use one of: save/],
    ['etcdctl get a -o json', /^Error: unknown shorthand flag: 'o' in -o\nHint: .*--write-out/],
    ['etcdutl snapshot stauts x.db', /\nHint: did you mean "etcdutl snapshot status"/],
    ['etcdutl snapshot retsore x.db --data-dir d', /--data-dir\nHint: .*snapshot restore"/],
    ['etcd gateway strat', /\nHint: did you mean "etcd gateway start"/],
    ['etcd gatway start', /did you mean etcd gateway\?/],
    ['etcd version', /did you mean --version\?/],
  ]) {
    const { code, stdout, stderr } = await shell(line, options);
    assert.deepEqual([code, stdout], [1, ''], line);
    assert.match(stderr, message);
  }
  assert.equal(
    (await shell('etcdctl auth && etcdctl member help && etcdctl auth enabel --help', options))
      .code,
    0,
  );
});

test('the error for a mistyped flag does not repeat its value', async (t) => {
  const options = { cwd: temporaryFolder(t, 'mistakes') };
  for (const [line, message] of [
    ['etcdctl -password=hunter2', /in -password=\*{3}\nHint: did you mean --password/],
    ['etcdctl -user root:hunter2', /in -user\nHint: did you mean --user/],
    ['etcdctl -uroot:hunter2', /in -uroot:\*{3}\n/],
    ['etcdctl "--user root:hunter2"', /unknown flag: --user \*{3}\n/],
    ['etcdctl ---password=hunter2', /bad flag syntax: ---password=\*{3}\n/],
    ['etcd "--join-password hunter2"', /not defined: -join-password \*{3}\n/],
    ['etcd ---join-password=hunter2', /bad flag syntax: ---join-password=\*{3}\n/],
  ]) {
    const { stderr } = await shell(line, options);
    assert.match(stderr, message);
    assert.doesNotMatch(stderr, /hunter2/);
  }
});

test('a recovery or a join refuses the parent of a data directory', async (t) => {
  const { clientUrl } = await startServer(t);
  const options = { cwd: temporaryFolder(t, 'mistakes'), env: { ETCDCTL_ENDPOINTS: clientUrl } };
  await shell('etcdctl snapshot save s.db && mkdir -p d/default/member && touch d/a', options);
  const url = 'http://127.0.0.1:1';
  const recover = `etcdutl recover --in-place s.db --initial-advertise-peer-urls ${url} --data-dir d`;
  for (const line of [recover, `etcdctl member join --peer-urls ${url} --data-dir d`]) {
    const { stdout, stderr } = await shell(`${line} > /dev/null || ls d`, options);
    assert.match(stderr, /d has no data, but \S*d\/default does/);
    assert.equal(stdout, 'a\ndefault\n');
  }
  for (const line of [`${recover}/default`, `mkdir d/member && ${recover}`])
    assert.equal((await shell(line, options)).code, 0, line);
});

test('a request without a quorum names the cause, and doctor', async (t) => {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD] });
  const env = { ETCDCTL_ENDPOINTS: cluster.endpoints, ETCDCTL_COMMAND_TIMEOUT: '1s' };
  const options = { cwd: temporaryFolder(t, 'mistakes'), env };
  await (await cluster.leader()).kill9();
  const survivor = cluster.members.find((member) => member.isRunning);
  await until(async () => (await statusOf(survivor)).leader === 0n);
  // On a busy machine, the member's status can come too late for the hint.
  const waiting = ['lease keep-alive 1', 'lease timetolive 1', 'elect -l e'].map((line) =>
    startShell(`ETCDCTL_COMMAND_TIMEOUT=1m exec etcdctl ${line}`, options),
  );
  for (const { child } of waiting) t.after(() => child.kill('SIGKILL'));
  for (const line of ['put a b', 'lease grant 5', 'endpoint health'])
    await until(async () => {
      const { code, stderr } = await shell(`etcdctl ${line}`, options);
      assert.equal(code, 1);
      return /^Hint: member \w+ has no leader.*quorum.*"etcdctl doctor".*\nError: /m.test(stderr);
    });
  await until(() =>
    waiting.every(({ output }) => /still waiting: .*no leader/.test(output.stderr)),
  );
});

test('rollback --exact leaves the keys that only start with its key', async (t) => {
  const server = await startServer(t);
  const { kv } = clientOf(t, server);
  const options = {
    cwd: temporaryFolder(t, 'mistakes'),
    env: { ETCDCTL_ENDPOINTS: server.clientUrl },
  };
  const rollback = (args) => shell(`etcdctl rollback ${args} --revision 2 --yes`, options);
  await kv.put('greeting', 'hello');
  await kv.put('greeting2', 'hi');
  await kv.delete('greeting');
  assert.match((await rollback('"" --exact')).stderr, /--exact requires a key/);
  assert.match((await rollback('greeting --exact')).stdout, /^create "greeting"\n1 to create/);
  assert.equal(await kv.count({ prefix: 'greeting' }), 2);
  assert.match(
    (await rollback('greeting')).stdout,
    /^delete "greeting2"\n0 to create, 0 to change, 1 to delete/,
  );
});
