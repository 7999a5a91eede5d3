// Every command of the three programs, in the situations that scripts meet.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT as ETCDCTL } from '../../../src/cli/etcdctl/commands/commands.js';
import { ROOT as ETCDUTL } from '../../../src/cli/etcdutl/commands.js';
import { ROOT as PROXIES } from '../../../src/cli/proxy/commands.js';
import { OUR_ETCD, startServer } from '../../harness/built-server.js';
import { startCluster } from '../../harness/cluster-processes.js';
import { until } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { freePort } from '../../harness/free-port.js';
import { clientOf } from '../../harness/open-client.js';
import { shell, startShell } from '../../harness/shell.js';

const lines = (text) => text.trim().split(/ *[\n|] */);

/** These end at their timeout. */
const ONE_SHOT = lines(`
  put k v | get k | del x | txn | txn put k v | compaction 2 | alarm disarm | alarm list | defrag
  endpoint health | endpoint status | endpoint hashkv | move-leader 1
  lease grant 60 | lease revoke 1 | lease timetolive 1 | lease list | lease keep-alive --once 1
  member add n --learner --peer-urls=http://127.0.0.1:$FREE | member remove 1 | member list
  member update 1 --peer-urls=http://127.0.0.1:$FREE | member promote 1 | snapshot save $RANDOM.db
  member join --data-dir joined --name none
  auth enable | auth disable | auth status | auth setup | auth export
  auth apply <(echo 'roles: {a: []}') --yes
  role add r | role get r | role list | role grant-permission r read k | role revoke-permission r k
  user add u:p | user get u --detail | user list | user passwd u --interactive=false <<< p
  user grant-role u r | user revoke-role u r | user delete u | role delete r
  tenant add t | tenant update t | tenant get t | tenant list | tenant add-user t u
  tenant remove-user t u | tenant delete t | incr n | topic publish t m | topic unsubscribe t s
  topic retain t 1 | topic info t | downgrade validate 3.6 | downgrade enable 3.1 | downgrade cancel
  ls | du | top | doctor | history k | rollback k --rev 2 | undo 2 | unlock l
  export | import < keys | copy-v2
`);

/** These run until a signal comes. */
const LASTING = lines(`
  watch k | lease keep-alive 2 | lock l | elect e p | elect -l e | topic subscribe t
  check perf | check datascale | make-mirror 127.0.0.1:$FREE | migrate 127.0.0.1:$FREE
`);

const PROXY_LINES = lines(`
  gateway start --endpoints=$TARGET --listen-addr=127.0.0.1:$FREE
  grpc-proxy start --endpoints=$TARGET --listen-addr=127.0.0.1:$FREE
`);

/** These need no server. In this order, all but the last four succeed. */
const OFFLINE = lines(`
  etcdctl version | etcdctl options | etcdctl help | etcdctl completion bash
  etcdctl snapshot status $DB | etcdctl snapshot restore $DB --data-dir other
  etcdutl version | etcdutl help | etcdutl completion bash | etcdutl snapshot status $DB
  etcdutl snapshot restore $DB --data-dir data | etcdutl hashkv $DB | etcdutl get $DB k
  etcdutl ls $DB | etcdutl du $DB | etcdutl check data | etcdutl defrag data
  etcdutl recover data
  etcdutl salvage --data-dir data salvaged.db | etcdutl migrate --data-dir other --target-version 3.6
  etcdutl certs init a=127.0.0.1 | etcdutl certs add-member b=127.0.0.1 | etcdutl certs add-client u
  etcdutl certs list | etcdutl certs renew u | etcdutl certs revoke u | etcdutl accept-damage data
  etcdutl backup list file://$PWD/none | etcdutl backup verify file://$PWD/none
  etcdutl backup release file://$PWD/none --timeline 1
  etcdutl backup restore file://$PWD/none --data-dir third
`);

/** Their result is a report of what could not be reached. */
const REPORTS = /^(doctor|top)$/;
/** A member answers these without a leader. */
const LOCAL = /^(defrag|endpoint (status|hashkv)|snapshot save|lease list|du|top)\b/;
const NO_RESULT = /^(Error|Hint|Warning|Password( of \S+)?):|^\{"level"/m;
const STACK_TRACE = /^ +at .*:\d+:\d+/m;
const SHORT = { ETCDCTL_COMMAND_TIMEOUT: '500ms', ETCDCTL_DIAL_TIMEOUT: '500ms' };
const LONG = { ETCDCTL_COMMAND_TIMEOUT: '1h', ETCDCTL_DIAL_TIMEOUT: '1h' };

function namesOf({ commands = [] }, prefix) {
  return commands.length === 0
    ? [prefix]
    : commands.flatMap((row) => namesOf(row, `${prefix} ${row.name}`));
}

/** Runs `check` for four lines at a time, and reports every line that fails. */
async function checkAll(all, check, atOnce = 4) {
  const [queue, failures] = [[...all], []];
  const work = async () => {
    for (let line = queue.shift(); line !== undefined; line = queue.shift())
      await check(line).catch((error) => failures.push(`${line}: ${error.message}`));
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  assert.deepEqual(failures, []);
}

function checkOutput({ signal, stdout, stderr }) {
  assert.notEqual(signal, 'SIGKILL', 'it did not end');
  assert.doesNotMatch(stdout, NO_RESULT);
  assert.doesNotMatch(stderr, STACK_TRACE);
}

/** A server with one key, its snapshot and its export. */
async function fixture(t) {
  const server = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  const cwd = temporaryFolder(t, 'commands');
  const env = { FREE: String(await freePort()), DB: join(cwd, 'a.db') };
  const at = (endpoint, more) => ({ cwd, env: { ...env, ETCDCTL_ENDPOINTS: endpoint, ...more } });
  const setUp = 'etcdctl put k v && etcdctl snapshot save $DB && etcdctl export keys';
  assert.equal((await shell(setUp, at(server.clientUrl, LONG))).code, 0);
  return { server, cwd, at };
}

/** Forwards to a port, or to nothing, so that a test knows when a command has connected. */
async function endsAtSigterm(line, options, port) {
  const sockets = [];
  const relay = createServer((socket) => {
    const upstream = port && connect(port, '127.0.0.1');
    for (const one of [socket, upstream || socket]) sockets.push(one.on('error', () => undefined));
    if (upstream) socket.pipe(upstream).pipe(socket);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const target = `127.0.0.1:${relay.address().port}`;
  const env = { ...options.env, ETCDCTL_ENDPOINTS: target, TARGET: target };
  const { child, output, ended } = startShell(`exec ${line}`, { ...options, env });
  const hasStarted = () => sockets.length > 0 || /ready|started/.test(output.stderr);
  await until(() => hasStarted() || child.exitCode !== null || child.signalCode !== null);
  await new Promise((resolve) => setTimeout(resolve, 300));
  child.kill('SIGTERM');
  const result = await ended;
  for (const socket of sockets) socket.destroy();
  relay.close();
  checkOutput(result);
}

test('the table has every command', () => {
  const all = [
    ...[...ONE_SHOT, ...LASTING].map((line) => `etcdctl ${line} `),
    ...PROXY_LINES.map((line) => `etcd ${line} `),
    ...OFFLINE.map((line) => `${line} `),
  ];
  const names = [
    ...namesOf(ETCDCTL, 'etcdctl'),
    ...namesOf(ETCDUTL, 'etcdutl'),
    ...namesOf(PROXIES, 'etcd'),
  ];
  assert.deepEqual(
    names.filter((name) => !all.some((line) => line.startsWith(`${name} `))),
    [],
  );
});

test('standard output has only the result, in a pipe and in a file', async (t) => {
  const { server, cwd, at } = await fixture(t);
  const options = at(server.clientUrl, LONG);
  const withPrompt = async (line) => {
    const result = await shell(`{ etcdctl --user root ${line}; } <<< secret > out`, options);
    checkOutput({ ...result, stdout: readFileSync(join(cwd, 'out'), 'utf8') });
  };
  const withoutInput = async (line) =>
    checkOutput(await shell(`{ etcdctl ${line}; } <&- | cat`, options));
  await checkAll(ONE_SHOT, withoutInput, 1);
  await checkAll(ONE_SHOT, withPrompt, 1);
  const offline = async (line) => {
    const result = await shell(`${line} <&- | cat`, options);
    checkOutput(result);
    assert.equal(result.code === 0, OFFLINE.slice(0, -4).includes(line), result.stderr);
  };
  await checkAll(OFFLINE, offline, 1);
});

test('without a server, a one-shot command fails at its timeout', async (t) => {
  const options = (await fixture(t)).at(`127.0.0.1:${await freePort()}`, SHORT);
  await checkAll(ONE_SHOT, async (line) => {
    const result = await shell(`etcdctl ${line}`, options);
    checkOutput(result);
    assert.ok(result.code > 0 && result.stderr !== '', `exit code ${result.code}`);
    if (!REPORTS.test(line)) assert.equal(result.stdout, '');
  });
});

test('without a leader, a command ends at its timeout or at a signal', async (t) => {
  const { at } = await fixture(t);
  const [left, lost] = (await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD] })).members;
  await lost.kill9();
  const { maintenance } = clientOf(t, left).rpc;
  await until(async () => (await maintenance.status({})).leader === 0n);
  await checkAll(ONE_SHOT, async (line) => {
    const result = await shell(`etcdctl ${line}`, at(left.clientUrl, SHORT));
    checkOutput(result);
    // The server's own timeout has another text.
    assert.doesNotMatch(result.stderr, /request timed out/);
    if (!LOCAL.test(line)) assert.ok(result.code > 0, `exit code ${result.code}`);
  });
  await checkAll(LASTING, (line) =>
    endsAtSigterm(`etcdctl ${line}`, at('', LONG), left.clientPort),
  );
});

test('every command ends at SIGTERM', async (t) => {
  const { server, at } = await fixture(t);
  const options = at('', LONG);
  await checkAll([...ONE_SHOT, ...LASTING], (line) => endsAtSigterm(`etcdctl ${line}`, options));
  const working = [
    ...LASTING.map((line) => `etcdctl ${line}`),
    ...PROXY_LINES.map((line) => `etcd ${line}`),
  ];
  await checkAll(working, (line) => endsAtSigterm(line, options, server.clientPort), 1);
});
