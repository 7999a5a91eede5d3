// The bundled AWS and Azure SDKs must run on the oldest supported Node.js, which their newer releases drop.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../harness/oracles.js';

const oldestMajor = ({ engines }) => Number(/\d+/.exec(engines.node)[0]);

test('the cloud SDKs are pinned to releases that support the oldest Node.js', () => {
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
  const own = packages[''];
  const ofSdk = (all) =>
    Object.entries(all).filter(([name]) => /@(aws|aws-sdk|smithy|azure|typespec)\//.test(name));
  assert.notEqual(ofSdk(own.devDependencies).length, 0);
  for (const [name, version] of ofSdk(own.devDependencies)) assert.match(version, /^[\d.]+$/, name);
  for (const [path, locked] of ofSdk(packages))
    assert.ok(oldestMajor(locked) <= oldestMajor(own), `${path} needs Node ${locked.engines.node}`);
});
