// `auth apply` as a script sees it, with each kind of login.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startEtcd } from '../../../src/embed/etcd.js';
import { startServer } from '../../harness/built-server.js';
import { Pki } from '../../harness/certs-command.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { clientOf } from '../../harness/open-client.js';
import { shell } from '../../harness/shell.js';

const USERS = `users:
  root: {roles: [root], password-env: SECRET}
  ci: {roles: [root], password-env: SECRET}
`;

for (const kind of ['simple', 'jwt']) {
  test(`a script applies a file and changes its own password, with ${kind} tokens`, async (t) => {
    const cwd = temporaryFolder(t, 'access');
    writeFileSync(join(cwd, 'key'), 'k'.repeat(32));
    const tokens = kind === 'jwt' ? `jwt,sign-method=HS256,priv-key=${cwd}/key` : kind;
    const server = await startServer(t, { flags: ['--bcrypt-cost=4', `--auth-token=${tokens}`] });
    const { auth } = clientOf(t, server).rpc;
    const apply = async (text, flags, code, SECRET = 'hunter1') => {
      writeFileSync(join(cwd, 'a.yaml'), text);
      const line = `etcdctl --endpoints ${server.clientUrl} --command-timeout 30s --dial-timeout 30s auth apply a.yaml ${flags}`;
      const result = await shell(line, { cwd, env: { SECRET } });
      assert.equal(result.code, code, result.stderr);
      assert.doesNotMatch(result.stdout + result.stderr, /hunter/);
      return result;
    };
    assert.match((await apply(USERS, '', 7)).stdout, /add --yes to apply 5 changes\n$/);
    assert.match(
      (await apply(`${USERS}  u: {roles: [r]}`, '--yes', 1)).stderr,
      /a.yaml:4: role "r"/,
    );
    assert.deepEqual((await auth.userList()).users, []);
    await apply(USERS, '--yes', 0);
    const unchecked = await apply(USERS, '--yes', 0);
    assert.match(unchecked.stdout, /^user passwd \w+\nuser passwd \w+\napplied 2 changes\n$/);
    assert.match(unchecked.stderr, /passwords cannot be compared .* "root", "ci"/);
    assert.equal((await auth.authStatus()).enabled, false);
    await auth.authEnable();

    const next = `${USERS}roles: {r: [{type: read, key: k}]}\ntenants: {t: {max-bytes: 1KB}}`;
    const changed = await apply(next, '--user root:hunter1 --yes -w json', 0, 'hunter2');
    assert.deepEqual(JSON.parse(changed.stdout), {
      differs: true,
      changed: true,
      steps: [
        { action: 'role add', role: 'r' },
        { action: 'role grant-permission', role: 'r', permission: { type: 'read', key: 'k' } },
        { action: 'user passwd', user: 'ci' },
        { action: 'tenant add', tenant: 't', limits: { maxBytes: 1000 } },
        { action: 'user passwd', user: 'root' },
      ],
      warnings: [],
    });
    const same = await apply(next, '--user root:hunter2 -w json', 0, 'hunter2');
    assert.equal(same.stdout, '{"differs":false,"changed":false,"steps":[],"warnings":[]}\n');

    const { token } = await auth.authenticate({ name: 'ci', password: 'hunter2' });
    await apply('roles: {a: [], b: []}', `--auth-jwt-token ${token} --yes`, 0);
    const refused = await apply('users: {}', `--auth-jwt-token ${token} --prune --yes`, 1);
    assert.match(refused.stderr, /"ci" would lose the root role/);
    const pruned = await apply('users: {}', '--user ci --password hunter2 --prune --yes', 0);
    assert.equal(pruned.stdout, 'role delete a\nrole delete b\nrole delete r\napplied 3 changes\n');
    assert.match(pruned.stderr, /keeps tenant t .*keeps user "ci"/s);
  });
}

test('a certificate identifies the caller, and a failed step ends the run', async (t) => {
  const pki = new Pki(t, 'm1=127.0.0.1,localhost');
  pki.run('add-client ci');
  const member = await startEtcd({ certsDir: pki.path('members/m1'), bcryptCost: 4 });
  t.after(() => member.stop());
  const ctl = (user, line, input) =>
    new EtcdctlProcess(
      member.endpoints[0],
      `--certs-dir=${pki.path(`clients/${user}`)} ${line}`,
      input,
    );
  await ctl('root', 'auth setup').output();
  await ctl('root', 'auth apply - --yes', 'users: {ci: &a {roles: [root]}, old: *a}').output();
  await ctl('ci', 'auth apply - --yes', 'users: {ci: {}}').fails(/and runs this command/);
  const long = `roles: {r: [{type: read, key: ${'k'.repeat(200)}}], s: []}`;
  await ctl('ci', 'auth apply - --prune --yes --max-request-bytes=100', long).fails(
    /change 3 of 4 \(role grant-permission r .* failed: /,
  );
  assert.deepEqual(JSON.parse(await ctl('ci', 'auth export -w json').output()), {
    roles: { r: [] },
    users: { ci: { roles: ['root'] }, root: { roles: ['root'] } },
  });
});

async function startApply(t) {
  const server = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  const ctl = (line, input) => new EtcdctlProcess(server.clientUrl, line, input);
  return { ctl, auth: clientOf(t, server).rpc.auth };
}

test('a run fails when another client changes a role, and the next one continues', async (t) => {
  const { ctl, auth } = await startApply(t);
  const file = `roles: {${Array.from({ length: 300 }, (_, i) => `r${i}: []`)}}`;
  const run = ctl('auth apply - --yes', file);
  while ((await auth.roleList()).roles.length === 0 && run.child.exitCode === null);
  await auth.roleGrantPermission({ name: 'r0', perm: { key: 'k' } });
  await run.fails(/another client changed users or roles .* after \d+ of 300 changes/);
  assert.doesNotMatch(run.stdout, /applied/);
  await ctl('auth apply - --yes', file).output();
  assert.equal((await auth.roleList()).roles.length, 300);
});

test('a run finishes beside a job that creates users', async (t) => {
  const { ctl, auth } = await startApply(t);
  await auth.roleAdd({ name: 'app' });
  const roles = Array.from({ length: 300 }, (_, i) => `r${i}: []`);
  const run = ctl('auth apply - --yes', `roles: {app: [], ${roles}}`);
  const roleCount = async () => (await auth.roleList()).roles.length;
  for (const count of [2, 50, 100]) {
    while ((await roleCount()) < count && run.child.exitCode === null);
    await auth.userAdd({ name: `job${count}`, password: 'p' });
    await auth.userGrantRole({ user: `job${count}`, role: 'app' });
  }
  assert.match(await run.output(), /applied 300 changes/);
});

test("a run warns of a wildcard, and of another file's temporary role, which stays", async (t) => {
  const { ctl, auth } = await startApply(t);
  const role = '__auth-apply/0123456789abcdef';
  await auth.roleAdd({ name: role });
  await auth.userAdd({ name: 'a', password: 'a' });
  await auth.userGrantRole({ user: 'a', role });
  const file = 'roles: {b: [{type: read, prefix: /b/*}]}';
  const { warnings } = JSON.parse(await ctl('auth apply - --yes -w json', file).output());
  assert.match(warnings[0], /^stdin:1: field "prefix" has a "\*", which is taken literally/);
  assert.match(warnings.at(-1), /temporary role __auth-apply\/\w+ of "a" stays/);
  assert.deepEqual((await auth.userGet({ name: 'a' })).roles, [role]);
});

test('following the advice gives a password to a user that was created without one', async (t) => {
  const { ctl, auth } = await startApply(t);
  const path = join(temporaryFolder(t, 'access'), 'password');
  writeFileSync(path, 'pw');
  const apply = (users, login = '') => ctl(`${login}auth apply - --yes`, `users: {${users}}`);
  const root = `root: {roles: [root], password-file: "${path}"}`;
  await auth.userAdd({ name: 'root', options: { noPassword: true } });
  const unchecked = apply(root);
  await unchecked.output();
  assert.match(unchecked.stderr, /only if its user was created without a password, .* delete/);
  await ctl('user delete root').output();
  await apply(`${root}, u: {}`).output();
  await auth.authEnable();

  const [user, login] = [`u: {password-file: "${path}"}`, '--user=root:pw '];
  await apply(user, login).fails(/"etcdctl user delete" and apply the file again/);
  await ctl(`${login}user delete u`).output();
  await apply(user, login).output();
  await auth.authenticate({ name: 'u', password: 'pw' });
});

test('while authentication is disabled, the password of an existing user is set', async (t) => {
  const { ctl, auth } = await startApply(t);
  const path = join(temporaryFolder(t, 'access'), 'password');
  writeFileSync(path, 'new');
  await auth.userAdd({ name: 'root', password: 'old' });
  const run = ctl('auth apply - --yes', `users: {root: {roles: [root], password-file: "${path}"}}`);
  await run.output();
  assert.match(run.stderr, /are set on every run/);
  await auth.authEnable();
  await auth.authenticate({ name: 'root', password: 'new' });
});
