// The URLs that the image's default command chooses. image.test.ts runs it in the image.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../harness/oracles.js';

test('the default command opens the client port only for a variable that it names', () => {
  const script = readFileSync(join(ROOT, 'packaging/image/default-command.sh'), 'utf8').replaceAll(
    'exec /usr/local/bin/etcd',
    'exec echo "$ETCD_LISTEN_CLIENT_URLS" "$ETCD_ADVERTISE_CLIENT_URLS"',
  );
  const start = (env) => spawnSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' });
  const LOCAL =
    'http://localhost:2379,http://127.0.0.2:1,https://[::1]:1,unix:///a,http://A.LocalHost:1';
  for (const env of [
    {},
    { ETCD_CERT_FILE: '', ETCD_AUTO_TLS: 'false', ETCD_CLIENT_CERT_AUTH: '0' },
    { ETCD_PEER_AUTO_TLS: 'true', ETCD_LISTEN_PEER_URLS: 'https://0.0.0.0:2380' },
    { ETCD_ADVERTISE_CLIENT_URLS: LOCAL },
  ]) {
    const { stdout, stderr } = start(env);
    assert.match(stdout, /^ http:..localhost:2379/, JSON.stringify(env));
    assert.match(JSON.parse(stderr).msg, /localhost only.* set ETCD_LISTEN_CLIENT_URLS=http:..0/);
  }
  for (const [variable, value, scheme] of [
    ['ETCD_CERT_FILE', 'a', 'https'],
    ['ETCD_CERTS_DIR', 'a', 'https'],
    ['ETCD_AUTO_TLS', '1', 'https'],
    ['ETCD_LISTEN_CLIENT_URLS', 'http://0.0.0.0:2379', 'http'],
    ['ETCD_ADVERTISE_CLIENT_URLS', 'http://0.0.0.0:2379', 'http'],
    ['ETCD_ADVERTISE_CLIENT_URLS', 'https://db:2379', 'https'],
    ['ETCD_ADVERTISE_CLIENT_URLS', `${LOCAL},http://localhost.example:2379`, 'http'],
  ]) {
    const { stdout, stderr } = start({ [variable]: value });
    const advertised = variable.includes('ADVERTISE') ? value : `${scheme}://localhost:2379`;
    assert.equal(stdout, `${scheme}://0.0.0.0:2379 ${advertised}\n`);
    assert.ok(JSON.parse(stderr).msg.includes(variable), stderr);
  }
  const secure = start({ ETCD_CERT_FILE: 'a', ETCD_LISTEN_CLIENT_URLS: 'https://0.0.0.0:1' });
  assert.equal(secure.stdout, 'https://0.0.0.0:1 https://localhost:2379\n');
  const bitnami = start({ ETCD_ROOT_PASSWORD: 'p', ETCD_ADVERTISE_CLIENT_URLS: 'http://db:2379' });
  assert.deepEqual([bitnami.status, bitnami.stdout], [1, '']);
  assert.match(bitnami.stderr, /^ETCD_ROOT_PASSWORD cannot apply.*auth setup/);
  const withFile = start({ ETCD_CONFIG_FILE: 'a', ETCD_AUTO_TLS: '1' });
  assert.deepEqual([withFile.stdout, withFile.stderr], [' \n', '']);
});

test('with an advertised address, the default command listens on its ports on all interfaces', () => {
  const script = readFileSync(join(ROOT, 'packaging/image/default-command.sh'), 'utf8').replace(
    /^exec .*/m,
    'echo $ETCD_LISTEN_CLIENT_URLS $ETCD_LISTEN_PEER_URLS $ETCD_ADVERTISE_CLIENT_URLS',
  );
  for (const [address, port] of [
    ['a', 2379],
    ['a:81', 81],
    ['fd00::1', 2379],
    ['[fd00::1]:81', 81],
  ]) {
    const env = { ETCD_CERTS_DIR: 'a', ETCD_ADVERTISE_ADDRESS: address };
    assert.equal(
      execFileSync('/bin/sh', ['-c', script], { env, encoding: 'utf8', stdio: 'pipe' }),
      `https://0.0.0.0:${port} https://0.0.0.0:${port + 1}\n`,
    );
  }
});
