// The offline tools leave a data directory to its service user.

import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { untilArchived } from '../../harness/backup-archive.js';
import { startServer } from '../../harness/built-server.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';
import { etcdctl } from '../../harness/stored-data.js';

// Without root, the test covers only the mode.
const OWNER = process.getuid() === 0 ? '65534:65533' : `${process.getuid()}:${process.getgid()}`;

const ownerOf = (path) => `${statSync(path).uid}:${statSync(path).gid}`;

test('every offline tool keeps the owner and the mode', async (t) => {
  const folder = temporaryFolder(t, 'owners');
  const [dataDir, snapshot] = [join(folder, 'data'), join(folder, 'snapshot.db')];
  const url = pathToFileURL(join(folder, 'archive')).href;
  const member = await startServer(t, { dataDir, flags: [`--backup-url=${url}`] });
  etcdctl(member, 'put', 'key', 'intact value');
  etcdctl(member, 'snapshot', 'save', snapshot);
  await untilArchived(url, 2);
  await member.stop();
  const run = (directory, ...args) => {
    mkdirSync(directory, { recursive: true });
    outputOf('chown', ['-R', OWNER, directory]);
    outputOf(join(ROOT, 'bin', 'etcdutl'), [...args, `--data-dir=${directory}`]);
    for (const name of readdirSync(directory, { recursive: true }))
      assert.equal(ownerOf(join(directory, name)), OWNER, `${args[0]}: ${name}`);
  };

  const database = join(dataDir, 'member', 'snap', 'db');
  chmodSync(database, 0o640);
  run(dataDir, 'defrag');
  writeFileSync(
    database,
    readFileSync(database, 'latin1').replaceAll('intact', 'intakt'),
    'latin1',
  );
  run(dataDir, 'accept-damage');
  run(dataDir, 'migrate', '--target-version=3.6', '--force');
  assert.equal(statSync(database).mode & 0o777, 0o640);
  run(join(folder, 'restored'), 'snapshot', 'restore', snapshot);
  run(join(folder, 'rebuilt'), 'backup', 'restore', url);
});

test('a missing directory gets the owner of its parent, or of the data directory', async (t) => {
  const folder = temporaryFolder(t, 'owners');
  const [state, snapshot] = [join(folder, 'state'), join(folder, 'snapshot.db')];
  const member = await startServer(t, { dataDir: join(folder, 'data') });
  etcdctl(member, 'snapshot', 'save', snapshot);
  mkdirSync(state);
  outputOf('chown', [OWNER, state]);
  const peerUrl = 'http://127.0.0.1:1';
  const recover = ['recover', snapshot, '--name=m', `--initial-advertise-peer-urls=${peerUrl}`];
  const etcdutl = (...args) => outputOf(join(ROOT, 'bin', 'etcdutl'), args);
  const commands = {
    join: (flags) => etcdctl(member, 'member', 'join', `--peer-urls=${peerUrl}`, ...flags),
    restore: (flags) => etcdutl('snapshot', 'restore', snapshot, ...flags),
    recover: (flags) => etcdutl(...recover, ...flags),
    'in-place': (flags) => etcdutl(...recover, '--in-place', ...flags),
  };
  for (const [name, run] of Object.entries(commands)) {
    run([`--data-dir=${state}/${name}/data`, `--wal-dir=${folder}/${name}/wal`]);
    for (const path of outputOf('find', [state, join(folder, name)])
      .trim()
      .split('\n'))
      assert.equal(ownerOf(path), OWNER, path);
  }
  assert.equal(statSync(folder).uid, process.getuid());
});
