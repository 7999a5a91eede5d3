// Records what later versions must stay compatible with. Run it once for each release:
//
//   node dist/test/compatibility/record-release.js VERSION [CHECKOUT]
//
// CHECKOUT is a build of the released commit, by default this one.

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROOT } from '../harness/oracles.js';
import { publicSurface } from './public-surface.js';
import { recordFeatures } from './record-features.js';
import { Recording } from './recording.js';
import {
  COMPACTED_REVISION,
  contentsOf,
  READER,
  RELEASES,
  ROOT_USER,
} from '../harness/stored-data.js';

const [version = '', checkout = ROOT] = process.argv.slice(2);
assert.match(version, /^\d+\.\d+\.\d+$/, 'usage: record-release.js VERSION [CHECKOUT]');
const root = resolve(checkout);
const target = join(RELEASES, version);
assert.ok(!existsSync(target), `release ${version} is already recorded in ${target}`);

const surface = await publicSurface(root);
const data = await Recording.of(root, recordData);
const features = await Recording.of(root, recordFeatures);
mkdirSync(target);
for (const [name, content] of Object.entries({
  'surface.txt': `${surface.join('\n')}\n`,
  'contents.json': data.json,
  'files.json.gz': data.files,
  'features.json': features.json,
  'features.json.gz': features.files,
})) {
  writeFileSync(join(target, name), content);
}

async function recordData(recording) {
  const member = await recording.start('data', '--snapshot-count=15');
  const lease = member.run('lease grant 86400').split(' ')[1];
  member.run(
    'lease grant 3600',
    'put app/version 1',
    'put app/version 2',
    'put deleted soon',
    'put app/version 3',
    'del deleted',
    `put 配置 leased --lease=${lease}`,
    `put overflow-page ${'0123456789'.repeat(500)}`,
    `compact ${COMPACTED_REVISION} --physical`,
    `user add ${ROOT_USER}`,
    `user add ${READER}`,
    'user add certificate-only --no-password',
    'role add app',
    'role grant-permission app read app/ --prefix',
    'user grant-role reader app',
    'auth enable',
    `--user=${ROOT_USER} snapshot save ${recording.path('snapshot.db')}`,
  );
  return contentsOf(member);
}
