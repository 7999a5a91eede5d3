// The set-up and the sequencing of tests that take one release through several procedures.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Authority } from '../../../harness/authority.js';
import type { Release } from './helm-release.js';

export const PASSWORD = 'a $(secret) "password"';

/** A subtest that ends the sequence if it fails, because the later ones build on it. */
export async function step(t: TestContext, name: string, run: () => Promise<void>): Promise<void> {
  let hasPassed = false;
  await t.test(name, async () => {
    await run();
    hasPassed = true;
  });
  assert.ok(hasPassed, name);
}

export async function createSecretsAndClaim(db: Release, folder: string): Promise<void> {
  const [authority, foreign] = ['ca', 'foreign'].map((name) => new Authority(join(folder, name)));
  const extensions = [`subjectAltName=DNS:*.${db.domain}`];
  const secrets = {
    account: { username: 'root', password: PASSWORD },
    'archive-key': { key: '5a'.repeat(32) },
  };
  for (const [name, issuer] of Object.entries({ server: authority, peer: authority, foreign })) {
    const { cert, key } = issuer.issue(name, { subject: `/CN=${name}`, extensions });
    const [ca, crt, pem] = [issuer.cert, cert, key].map((path) => readFileSync(path, 'utf8'));
    secrets[name] = { 'ca.crt': ca, 'tls.crt': crt, 'tls.key': pem };
  }
  for (const [name, stringData] of Object.entries(secrets)) {
    await db.call('POST', 'secrets', { metadata: { name }, stringData });
  }
  await db.call('POST', 'persistentvolumeclaims', {
    metadata: { name: 'archive' },
    spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } },
  });
}
