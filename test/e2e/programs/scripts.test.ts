// What scripts rely on: passwords from variables, snapshots into pipes, and both forms of an argument.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT as ETCDCTL } from '../../../src/cli/etcdctl/commands/commands.js';
import { ROOT as ETCDUTL } from '../../../src/cli/etcdutl/commands.js';
import { startServer } from '../../harness/built-server.js';
import { Pki } from '../../harness/certs-command.js';
import { temporaryFolder } from '../../harness/folders.js';
import { freePort } from '../../harness/free-port.js';
import { clientOf } from '../../harness/open-client.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { startProxy } from '../../harness/proxy-process.js';
import { requireTool } from '../../harness/required-tools.js';
import { shell, startShell } from '../../harness/shell.js';

function shellOf(t, env = {}) {
  const options = { cwd: temporaryFolder(t, 'scripts'), env };
  return {
    options,
    path: (name) => join(options.cwd, name),
    async ok(line) {
      const result = await shell(line, options);
      assert.equal(result.code, 0, `${line}: ${result.stderr}`);
      return result;
    },
    async fails(line, message) {
      const { code, stdout, stderr } = await shell(line, options);
      assert.deepEqual([code > 0, stdout], [true, ''], line);
      assert.match(stderr, message);
    },
  };
}

test('etcdctl logs no password from a variable or a flag', async (t) => {
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: (await startServer(t)).clientUrl });
  const misspelled = await sh.ok('ETCDCTL_PASWORD=hunter2 ETCDCTL_USR=a:hunter2 etcdctl get a');
  assert.match(misspelled.stderr, /PASWORD=\*{3}.*mean ETCDCTL_PASSWORD\?.*ETCDCTL_USR=\*{3}/s);
  const debugged = await sh.ok('etcdctl --debug --user root:hunter2 get a');
  assert.match(debugged.stderr, /^ETCDCTL_USER=root:\*{3}$/m);
  assert.doesNotMatch(misspelled.stderr + debugged.stderr, /hunter2/);
});

test('endpoints may keep the quotes of an env file', async (t) => {
  const quoted = `"${(await startServer(t)).clientUrl}"`;
  const { stdout, stderr } = await shellOf(t, { ETCDCTL_ENDPOINTS: quoted }).ok('etcdctl put a b');
  assert.deepEqual([stdout.trim(), stderr], ['OK', '']);
});

test('a password that looks like shell syntax causes no warning', async (t) => {
  const env = { ETCDCTL_USER: 'a-$BC', ETCDCTL_PASSWORD: '$ABc9' };
  const sh = shellOf(t, { ...env, ETCDCTL_ENDPOINTS: (await startServer(t)).clientUrl });
  assert.doesNotMatch((await sh.ok('etcdctl get a')).stderr, /shell syntax/);
});

test('an empty password opens no account', async (t) => {
  const server = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: server.clientUrl });
  const { auth } = clientOf(t, server).rpc;
  await sh.ok('etcdctl user add root:secret && etcdctl user add cn --no-password');
  await sh.fails('echo "$UNSET" | etcdctl user passwd root --interactive=false', /empty password/);
  await sh.fails('echo "$UNSET" | etcdctl user add ann --interactive=false', /use --no-password/);
  await sh.fails('etcdctl user add "ann:$UNSET"', /use --no-password/);
  await auth.userAdd({ name: 'bob', password: 'b' });
  await auth.userChangePassword({ name: 'bob', password: '' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable({});
  await assert.rejects(auth.authenticate({ name: 'bob', password: '' }), /authentication failed/);
  const both = `ETCDCTL_ENDPOINTS=${server.clientUrl},${(await startServer(t)).clientUrl}`;
  await sh.fails(
    `${both} etcdctl --user root:x snapshot save a.db`,
    /^Error: .*authentication failed/m,
  );
  const { stdout, stderr } = await sh.ok('echo secret | etcdctl --user root user list');
  assert.deepEqual([stdout, stderr], ['bob\ncn\nroot\n', 'Password: \n']);
});

test('snapshot save writes to a pipe and a FIFO, and keeps the file behind a link', async (t) => {
  const server = await startServer(t);
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: server.clientUrl });
  await clientOf(t, server).kv.put('k', 'v'.repeat(300_000));
  // Not /dev/stdout itself, which a faulty program would replace if it runs as root.
  await sh.ok(`set -e
    etcdctl snapshot save - | cat > piped
    ln -s /dev/fd/1 stdout; etcdctl snapshot save stdout > redirected
    mkfifo fifo; cat fifo > read & etcdctl snapshot save fifo; wait
    etcdctl snapshot save both > both 2>&1
    echo older > monday; ln -s monday latest; etcdctl snapshot save latest`);
  assert.ok(lstatSync(sh.path('fifo')).isFIFO() && lstatSync(sh.path('stdout')).isSymbolicLink());
  assert.equal(readFileSync(sh.path('monday'), 'utf8'), 'older\n');
  for (const name of ['piped', 'redirected', 'read', 'both', 'latest']) {
    const bytes = readFileSync(sh.path(name));
    assert.ok(bytes.length > 300_000, name);
    const hash = createHash('sha256').update(bytes.subarray(0, -32)).digest();
    assert.deepEqual(bytes.subarray(-32), hash, name);
  }
  await sh.fails('etcdctl snapshot save - | true', /fetching snapshot/);
  await sh.fails('etcdctl snapshot save - > /dev/full', /ENOSPC/);
  await sh.fails('etcdctl snapshot save - > both 2>&1 || ! cat both >&2', /would be mixed/);
});

test('snapshot save chooses a healthy one of several endpoints', async (t) => {
  const server = await startServer(t);
  const { maintenance } = clientOf(t, server).rpc;
  const endpoints = `127.0.0.1:${await freePort()},${server.clientUrl}`;
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: endpoints });
  const raise = (alarm) => maintenance.alarm({ action: 1, alarm });
  await raise(1);
  const { stdout, stderr } = await sh.ok('etcdctl snapshot save a.db && test -s a.db');
  assert.ok(stderr.includes(`Saving from ${server.clientUrl},`), stderr);
  assert.match(stdout, /^Snapshot saved at a.db\n/);
  const other = await startServer(t);
  const both = `ETCDCTL_ENDPOINTS=${server.clientUrl},${other.clientUrl}`;
  await raise(2);
  await sh.fails(`${both} etcdctl snapshot save b.db`, /different clusters/);
  await sh.fails('etcdctl --command-timeout=1s snapshot save b.db', /give only its endpoint/);
  await sh.ok(`ETCDCTL_ENDPOINTS=${server.clientUrl} etcdctl snapshot save b.db`);
});

test('a certificate from a pipe serves every connection of a command', async (t) => {
  const pki = new Pki(t, 'm1=127.0.0.1');
  const [client, peer] = [await freePort(), await freePort()].map((n) => `https://127.0.0.1:${n}`);
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: client, ETCDCTL_COMMAND_TIMEOUT: '20s' });
  const { child } = startShell(
    `exec etcd --name m1 --certs-dir ${pki.path('members/m1')} --initial-cluster m1=${peer} \
      --listen-client-urls ${client} --advertise-client-urls ${client} \
      --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer}`,
    { cwd: sh.options.cwd },
  );
  t.after(() => child.kill('SIGKILL'));
  const piped = (flag, name) => `--${flag} <(cat ${pki.path(`clients/root/${name}`)})`;
  const tls = `${piped('cacert', 'ca.crt')} ${piped('cert', 'client.crt')} ${piped('key', 'client.key')}`;
  await sh.ok(`etcdctl ${tls} endpoint status --cluster`);
  await sh.ok(`etcdctl ${tls} doctor`);
});

test('an empty item in the endpoints is skipped, except by commands for each endpoint', async (t) => {
  const { clientUrl } = await startServer(t);
  const sh = shellOf(t);
  await sh.ok(`etcdctl --endpoints=${clientUrl}, put k v`);
  await sh.ok(`ETCDCTL_ENDPOINTS=', ${clientUrl}' etcdctl endpoint health --cluster`);
  await sh.ok(`etcdctl --endpoints=${clientUrl}, doctor`);
  for (const command of ['endpoint health', 'endpoint status', 'endpoint hashkv', 'defrag'])
    for (const endpoints of [`${clientUrl},`, ',,'])
      await sh.fails(`etcdctl --endpoints=${endpoints} ${command} >out`, /invalid endpoint: \\?"/);
  await sh.fails('etcdctl --endpoints=, put k v', /no available endpoints/);
  await sh.fails('etcdctl --endpoints= endpoint health', /no available endpoints/);
});

test('a command for each endpoint continues after an invalid one', async (t) => {
  const { clientUrl } = await startServer(t);
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: `,127.0.0.1:port,${clientUrl}` });
  for (const command of ['endpoint health', 'endpoint status', 'endpoint hashkv', 'defrag']) {
    await sh.fails(`etcdctl ${command} >out`, /invalid endpoint: "127.0.0.1:port"/);
    assert.ok(readFileSync(sh.path('out'), 'utf8').includes(clientUrl), command);
  }
});

test('the gRPC proxy skips an empty item in the endpoints, and needs one endpoint', async (t) => {
  const { clientUrl } = await startServer(t);
  const endpoints = ['', clientUrl, ''];
  const proxy = await startProxy(t, OUR_ETCD, { kind: 'grpc-proxy', endpoints });
  const sh = shellOf(t);
  await sh.ok(`etcdctl --endpoints=${proxy.url} put k v`);
  assert.equal((await sh.ok(`etcdctl --endpoints=${clientUrl} get k`)).stdout, 'k\nv\n');
  await sh.fails('etcd grpc-proxy start --endpoints=,', /no available endpoints/);
});

test('an invalid variable of Go etcd is a warning, and has the effect that it has there', async (t) => {
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: (await startServer(t)).clientUrl });
  const invalid = 'ETCDCTL_COMMAND_TIMEOUT=30 ETCDCTL_INSECURE_DISCOVERY=no';
  const { stdout, stderr } = await sh.ok(`${invalid} etcdctl --debug put k v`);
  assert.equal(stdout, 'OK\n');
  assert.match(stderr, /invalid value "30" for ETCDCTL_COMMAND_TIMEOUT: time: missing unit/);
  assert.match(stderr, /^ETCDCTL_COMMAND_TIMEOUT=5s$.*^ETCDCTL_INSECURE_DISCOVERY=false$/ms);
});

test('a data directory is an operand or a flag', async (t) => {
  const server = await startServer(t);
  await clientOf(t, server).kv.put('a/b', 'v');
  await server.stop();
  const sh = shellOf(t, { DIR: server.dataDir });
  assert.match((await sh.ok('etcdutl check $DIR')).stdout, /would start: yes/);
  assert.match((await sh.ok('etcdutl du --data-dir $DIR')).stdout, /a\//);
  assert.equal((await sh.ok('etcdutl get a/b --data-dir $DIR')).stdout, 'a/b\nv\n');
  await sh.fails('etcdutl get $DIR a/b --data-dir $DIR', /not both/);
  await sh.fails('etcdutl check $DIR --data-dir other', /accepts 0 arg/);
});

test('an error names the valid formats, or the other program', async (t) => {
  const sh = shellOf(t);
  await sh.fails('etcdctl get k -w yml', /unsupported output format\nHint: .*simple, json.*yaml/);
  await sh.fails('etcdctl put k v -w table', /takes one of: simple, json, fields, protobuf\n/);
  await sh.fails('etcdutl hashkv f -w yml', /takes one of: simple, table, fields, json\n/);
  await sh.fails('etcdutl snapshot save a.db', /Use "etcdctl snapshot save"/);
  await sh.fails('etcdctl certs init', /Use "etcdutl certs"/);
  for (const [one, other] of [
    [ETCDCTL, ETCDUTL],
    [ETCDUTL, ETCDCTL],
  ])
    for (const { name } of other.commands)
      if (name !== 'options' && !one.commands.some((row) => row.name === name))
        assert.match(one.hints.get(name) ?? '', new RegExp(`"${other.name} ${name}`), name);
});

test("commands that Go's etcdctl lets wait have no default timeout", async (t) => {
  const server = await startServer(t);
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: server.clientUrl });
  const { pid } = server;
  await sh.ok(`set -e
    unset ETCDCTL_COMMAND_TIMEOUT
    kill -STOP ${pid}
    etcdctl role add a & role=$!
    etcdctl user list --command-timeout=0 & user=$!
    etcdctl lease list & lease=$!
    printf '\\n\\n\\n' | etcdctl txn & txn=$!
    ! etcdctl get a
    sleep 1; kill -CONT ${pid}
    for one in $role $user $lease $txn; do wait $one; done`);
});

const skip = requireTool('script', spawnSync('script', ['--version']).status === 0);

test('a terminal shows the password prompt without stderr, and Ctrl-U erases', {
  skip,
}, async (t) => {
  const server = await startServer(t);
  const sh = shellOf(t, { ETCDCTL_ENDPOINTS: server.clientUrl });
  const { auth } = clientOf(t, server).rpc;
  await auth.userAdd({ name: 'root', password: 'pw' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable({});
  await sh.ok(`: > screen
    (timeout 30 sh -c 'until grep -q Password: screen; do sleep 0.1; done'; printf 'xx\\025pw\\r') |
      script -qec 'etcdctl --user root put k v 2>/dev/null' /dev/null > screen`);
  assert.equal(readFileSync(sh.path('screen'), 'utf8'), 'Password: \r\nOK\r\n');
});
