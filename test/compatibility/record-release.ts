// Records what later versions must stay compatible with. Run it once, on the released commit:
//
//   node dist/test/compatibility/record-release.js VERSION

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemberProcess } from '../e2e/member-process.js';
import { OUR_ETCD } from '../interop/oracles.js';
import { publicSurface } from './public-surface.js';
import {
  COMPACTED_REVISION,
  contentsOf,
  etcdctl,
  pack,
  READER,
  RELEASES,
  ROOT_USER,
} from './stored-data.js';

const target = join(RELEASES, process.argv[2]);
mkdirSync(target, { recursive: true });
// The flag `wx` keeps a recorded release from being overwritten.
writeFileSync(join(target, 'surface.txt'), `${(await publicSurface()).join('\n')}\n`, {
  flag: 'wx',
});

const folder = mkdtempSync(join(tmpdir(), 'release-'));
const flags = ['--snapshot-count=15', '--bcrypt-cost=4'];
const member = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data'), flags });
await member.start();
try {
  const run = (line) => etcdctl(member, ...line.split(' '));
  const lease = run('lease grant 86400').split(' ')[1];
  for (const line of [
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
  ]) {
    run(line);
  }
  etcdctl(member, `--user=${ROOT_USER}`, 'snapshot', 'save', join(folder, 'snapshot.db'));
  writeFileSync(join(target, 'contents.json'), `${JSON.stringify(contentsOf(member), null, 2)}\n`);
} finally {
  await member.kill9();
}
pack(folder, join(target, 'files.json.gz'));
rmSync(folder, { recursive: true });
