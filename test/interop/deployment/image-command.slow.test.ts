// The URLs that the image's default command chooses. image.test.ts runs it in the image.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../harness/oracles.js';

test('any client TLS variable makes the default URLs https', () => {
  const script = readFileSync(join(ROOT, 'packaging/image/default-command.sh'), 'utf8').replace(
    '/usr/local/bin/etcd',
    '/usr/bin/printenv ETCD_LISTEN_CLIENT_URLS ETCD_ADVERTISE_CLIENT_URLS',
  );
  for (const [env, scheme] of [
    [{}, 'http'],
    [{ ETCD_CERT_FILE: '', ETCD_AUTO_TLS: 'false', ETCD_CLIENT_CERT_AUTH: '0' }, 'http'],
    [{ ETCD_PEER_CERT_FILE: 'a', ETCD_PEER_AUTO_TLS: 'true' }, 'http'],
    [{ ETCD_CERT_FILE: 'a' }, 'https'],
    [{ ETCD_CERTS_DIR: 'a' }, 'https'],
    [{ ETCD_KEY_FILE: 'a' }, 'https'],
    [{ ETCD_TRUSTED_CA_FILE: 'a' }, 'https'],
    [{ ETCD_CLIENT_CERT_AUTH: 'True' }, 'https'],
    [{ ETCD_AUTO_TLS: '1' }, 'https'],
    [{ ETCD_CERT_FILE: 'a', ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379' }, 'http'],
    [{ ETCD_CERT_FILE: 'a', ETCD_LISTEN_CLIENT_URLS: 'https://0.0.0.0:2379' }, 'https'],
  ] as const) {
    assert.equal(
      execFileSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' }),
      `${scheme}://0.0.0.0:2379\n${scheme}://localhost:2379\n`,
      JSON.stringify(env),
    );
  }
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
      execFileSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' }),
      `https://0.0.0.0:${port} https://0.0.0.0:${port + 1}\n`,
    );
  }
});
