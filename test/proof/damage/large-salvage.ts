// Measures `etcdutl salvage`, a restore and `recover` on a large database with a zeroed page.
// Every key is distinct.
// Usage: node dist/test/proof/damage/large-salvage.js GIB VALUE_BYTES

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger as logger } from '../../../src/base/log.js';
import { newHost } from '../../../src/cli/etcdutl/database-file.js';
import { openBackend } from '../../../src/storage/backend/backend-open.js';
import { dataDirPaths } from '../../../src/storage/datadir.js';
import { encodeKeyValue } from '../../../src/wire/gen/mvccpb.js';
import { MemberProcess } from '../../harness/member-process.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { ETCDUTL } from './true-loss.js';

const [gib = 8, valueBytes = 1024] = process.argv.slice(2).map(Number);

async function fill({ dbPath: path, checksumsPath }) {
  const host = newHost();
  const backend = await new Promise((resolve, onFatal) =>
    openBackend(
      host,
      { path, checksumsPath, logger, onFatal, unsafeNoSync: true },
      {},
      (refusal, opened) => (opened ? resolve(opened) : onFatal(new Error(refusal.message))),
    ),
  );
  backend.belongTo(0n, path);
  const value = new Uint8Array(valueBytes).fill(120);
  for (let main = 2; backend.sizeBytes() < gib * 2 ** 30; main++) {
    const key = `/registry/objects/${String(main).padStart(14, '0')}`;
    const record = { key, value, createRevision: main, modRevision: main, version: 1, lease: 0n };
    backend.putRevision(main, 0, false, encodeKeyValue(record));
    if (main % 5000 === 0) await new Promise((done) => backend.commit(done));
  }
  await new Promise((done) => backend.close(done));
  const file = host.disk.open(path, { mode: 'read-write' });
  file.writeNow(new Uint8Array(4096), gib * 2 ** 29);
  file.close();
}

const folder = mkdtempSync(join(tmpdir(), 'etcd-large-salvage-'));
try {
  const dataDir = join(folder, 'data');
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir });
  await member.start();
  await member.stop();
  await fill(dataDirPaths({ dataDir, walDir: '' }));
  const usage = `data:text/javascript,process.on('exit', () => {
    const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
    console.log({ peakMiB: maxRSS >> 10, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, seconds: process.uptime() });
  })`;
  const commands = [
    'salvage --data-dir=data out.db',
    'snapshot restore out.db --data-dir=restored',
    'recover data --data-dir=recovered --name=a --initial-advertise-peer-urls=http://a:2380',
  ];
  for (const command of commands) {
    const args = ['--import', usage, ETCDUTL, ...command.split(' ')];
    spawnSync(process.execPath, args, { cwd: folder, stdio: 'inherit' });
  }
} finally {
  rmSync(folder, { recursive: true });
}
