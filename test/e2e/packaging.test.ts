// What is in packaging/: the unit as systemd judges it, and the container by hand. The Dockerfile's
// last stage runs instruction by instruction in namespaces of the test's own, over this machine's
// files instead of the image's; what its first stage builds is what is built here.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../interop/folders.js';
import { OUR_ETCD, ROOT } from '../interop/oracles.js';
import { cover, enterOwnNamespaces, run } from '../proof/own-namespaces.js';

const hasNamespaces = enterOwnNamespaces();
const PACKAGING = join(ROOT, 'packaging');
/** The user of the container must exist in our namespace. */
const hasUsers = hasNamespaces && /^ *0 +0 +\d{5}/.test(readFileSync('/proc/self/uid_map', 'utf8'));
const hasSystemd = spawnSync('systemd-analyze', ['--version']).status === 0;
/** systemd's own measure: 10 is everything open; a service without any of its lines has 9.6. */
const EXPOSURE_MAX = 1.8;
const HEALTHY_TIMEOUT_MS = 30_000;

test('the unit', { skip: !hasSystemd && 'systemd-analyze is not there' }, (t) => {
  const unit = join(temporaryFolder(t, 'unit'), 'etcd.service');
  const text = readFileSync(join(PACKAGING, 'etcd.service'), 'utf8');
  assert.match(text, /^ExecStart=\/usr\/local\/bin\/etcd$/m);
  // It must be there to be verified.
  writeFileSync(unit, text.replace('=/usr/local/bin/etcd', `=${OUR_ETCD}`));
  const analyze = (...args: readonly string[]): void => {
    const { status, stdout, stderr } = spawnSync('systemd-analyze', args, { encoding: 'utf8' });
    assert.equal(`${status} ${stderr}`, '0 ', stdout);
  };
  analyze('verify', '--man=no', unit);
  analyze('security', '--offline=yes', `--threshold=${EXPOSURE_MAX * 10}`, unit);
});

interface Instruction {
  readonly name: string;
  readonly text: string;
}

/** Of the last stage. */
function instructions(): Instruction[] {
  const text = readFileSync(join(PACKAGING, 'Dockerfile'), 'utf8')
    .replace(/^#.*\n/gm, '')
    .replace(/\\\n\s*/g, '');
  const [, last = ''] = text.split(/^FROM .*-slim$/m);
  const lines = last.split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const end = line.indexOf(' ');
    return { name: line.slice(0, end), text: line.slice(end + 1) };
  });
}

function copy(text: string): void {
  const [from = '', ...paths] = text.split(' ');
  const target = paths.pop() ?? '';
  assert.equal(from, '--from=build');
  for (const path of paths) {
    const name = path.replace(/^\/build\//, '');
    const place = target.endsWith('/') ? join(target, name) : target;
    cpSync(join(ROOT, name), place, { recursive: true });
  }
}

test('the container', { skip: !hasUsers && 'there are no namespaces with users' }, async (t) => {
  run('ip link set lo up');
  cover(['/opt', '/usr/local/bin', '/var/lib']);
  const user = { uid: 0, gid: 0, cwd: '/' };
  let health = '';
  let server: ChildProcess | undefined;
  for (const { name, text } of instructions()) {
    if (name === 'COPY') copy(text);
    else if (name === 'RUN') run(text);
    else if (name === 'WORKDIR') user.cwd = text;
    else if (name === 'USER') [user.uid = 0, user.gid = 0] = text.split(':').map(Number);
    else if (name === 'HEALTHCHECK') health = text.slice(text.indexOf('CMD ') + 4);
    else if (name === 'CMD') {
      const [command = '', ...args] = JSON.parse(text) as string[];
      server = spawn(command, args, { ...user, stdio: ['ignore', 'ignore', 'inherit'] });
    } else assert.match(name, /^(VOLUME|EXPOSE)$/);
  }
  assert.ok(server !== undefined && user.uid !== 0);
  t.after(() => {
    server?.kill('SIGKILL');
  });
  const deadlineMs = Date.now() + HEALTHY_TIMEOUT_MS;
  while (spawnSync('sh', ['-c', health], user).status !== 0) {
    assert.ok(Date.now() < deadlineMs && server.exitCode === null, 'never healthy');
  }
  const put = spawnSync('etcdctl', ['put', 'a', 'b'], { ...user, encoding: 'utf8' });
  assert.equal(put.stdout, 'OK\n', put.stderr);
  // Hashing a password and parsing YAML load the dependencies from the image's node_modules.
  const added = spawnSync('etcdctl', ['user', 'add', 'a:b'], { ...user, encoding: 'utf8' });
  assert.equal(added.stdout, 'User a created\n', added.stderr);
  writeFileSync('/opt/etcd.yaml', 'name: [');
  const parsed = spawnSync('etcd', ['--config-file=/opt/etcd.yaml'], { ...user, encoding: 'utf8' });
  assert.match(parsed.stderr, /yaml: line 1/);
  const exited = once(server, 'exit');
  server.kill('SIGTERM');
  assert.deepEqual(await exited, [null, 'SIGTERM']);
  assert.notEqual(spawnSync('sh', ['-c', health], user).status, 0, 'nobody is there any more');
});
