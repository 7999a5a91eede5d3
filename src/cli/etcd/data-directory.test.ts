// Which data directory the server opens below the root that the image and the systemd unit set.

import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tell } from '../../../test/doubles/told-server.js';
import { temporaryFolder } from '../../../test/harness/folders.js';

const CHECKOUT = process.cwd();
const BOTH = /^found data in "R\/default.etcd" and "R\/data"; set --data-dir/;
const beside = (empty: string, full: string): RegExp =>
  new RegExp(`^data directory "${empty}" has no data, but there is data in "${full}"; set`);

/** The folders that hold data, the flags, and the directory or the error. R is the root. */
const ROWS: readonly [data: string[], args: string[], expected: string | RegExp][] = [
  [[], [], 'R/default.etcd'],
  [[], ['--name=a'], 'R/a.etcd'],
  [['default.etcd'], [], 'R/default.etcd'],
  [['a.etcd', 'b.etcd'], ['--name=b'], 'R/b.etcd'],
  [['data'], ['--name=a'], 'R/data'],
  [['default'], [], 'R/default'],
  [['.'], [], 'R'],
  [['default.etcd', 'data'], [], BOTH],
  [['default.etcd', 'data'], ['--data-dir=R/data'], 'R/data'],
  [['a.etcd'], [], beside('R/default.etcd', 'R/a.etcd')],
  [['elsewhere'], [], beside('R/default.etcd', 'R/elsewhere')],
  [['data'], ['--data-dir=R'], beside('R', 'R/data')],
  [['data'], ['--data-dir=R/default/'], beside('R/default', 'R/data')],
  [['data'], ['--data-dir=R/default.etcd'], beside('R/default.etcd', 'R/data')],
  [['a.etcd'], ['--data-dir=R/default'], beside('R/default', 'R/a.etcd')],
  [['default'], ['--data-dir=R/data'], beside('R/data', 'R/default')],
  [['.'], ['--data-dir=R/data'], beside('R/data', 'R')],
  [['data'], ['--data-dir=R/new'], 'R/new'],
  [['a.etcd'], ['--name=b', '--data-dir=R/b.etcd'], 'R/b.etcd'],
  [['a'], ['--data-dir=R/a # b'], /^data directory "R\/a # b" has no data.* in "R\/a"; remove/],
  // Installing Debian's package starts a member there, which many setups then abandon.
  [['default'], ['--data-dir=R'], 'R'],
];

/** With ETCDTS_REQUIRE_DATA_DIR. */
const REQUIRED_ROWS: typeof ROWS = [
  [[], [], /no data directory is configured; found no data in "R"; put/],
  [['default'], [], /no data directory is configured; found data in "R\/default"; put/],
  [[], ['--data-dir=R'], 'R'],
  [[], ['--data-dir=R/new'], 'R/new'],
  [[], ['--data-dir=/srv/tmp/new'], '/srv/tmp/new'],
  [['.', 'default'], ['--data-dir=R'], 'R'],
  [['default'], ['--data-dir=R'], beside('R', 'R/default')],
  [['.'], ['--data-dir=/srv/new'], beside('/srv/new', 'R')],
];

for (const row of [...ROWS, ...REQUIRED_ROWS]) {
  const [data, args, expected] = row;
  const required = String(REQUIRED_ROWS.includes(row));
  test(`data in [${data}], flags [${args}], required: ${required}`, async (t) => {
    const root = temporaryFolder(t, 'root');
    for (const folder of data) mkdirSync(join(root, folder, 'member'), { recursive: true });
    t.after(() => process.chdir(CHECKOUT));
    // The working directories of the image and of the unit.
    for (const cwd of [root, '/']) {
      process.chdir(cwd);
      const flags = args.map((arg) => arg.replace('R', root));
      const { settings, words } = await tell(flags, {
        ETCDTS_DATA_ROOT: root,
        ETCDTS_REQUIRE_DATA_DIR: required,
      });
      const result = (settings?.member.dataDir ?? words).replaceAll(root, 'R');
      if (typeof expected === 'string') assert.equal(result, expected);
      else assert.match(result, expected);
    }
  });
}

/** The server also looks for data in its working directory, and a checkout may have some. */
function enterEmptyFolder(t) {
  t.after(() => process.chdir(CHECKOUT));
  process.chdir(temporaryFolder(t, 'cwd'));
}

test('without a root, the default is that of Go etcd', async (t) => {
  enterEmptyFolder(t);
  assert.equal((await tell([])).settings?.member.dataDir, 'default.etcd');
});

test('a refusal names the configuration file, which overrides the variable', async (t) => {
  enterEmptyFolder(t);
  const root = temporaryFolder(t, 'root');
  const file = join(root, 'etcd.yml');
  mkdirSync(join(root, 'a', 'member'), { recursive: true });
  writeFileSync(file, 'name: b');
  for (const required of ['true', 'false']) {
    const variables = { ETCDTS_DATA_ROOT: root, ETCDTS_REQUIRE_DATA_DIR: required };
    const { words } = await tell([`--config-file=${file}`], variables);
    assert.ok(words.includes(`; set data-dir in ${file} to`), words);
  }
});

test('a directory that two defaults name through a symbolic link counts once', async (t) => {
  enterEmptyFolder(t);
  const root = temporaryFolder(t, 'linked');
  mkdirSync(join(root, 'default.etcd', 'member'), { recursive: true });
  symlinkSync('default.etcd', join(root, 'data'));
  const { settings, words } = await tell([], { ETCDTS_DATA_ROOT: root });
  assert.equal(settings?.member.dataDir, join(root, 'data'), words);
});
