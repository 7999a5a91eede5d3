// The systemd unit, as systemd-analyze checks it. test/interop/deployment runs it.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { requireTool } from '../../harness/required-tools.js';

const PACKAGING = join(ROOT, 'packaging');
/** systemd's own measure: 10 is everything open; a service without any of its lines has 9.6. */
const EXPOSURE_MAX = 1.8;

test('the unit', { skip: requireTool('systemd-analyze') }, (t) => {
  const unit = join(temporaryFolder(t, 'unit'), 'etcd.service');
  const text = readFileSync(join(PACKAGING, 'etcd.service'), 'utf8');
  assert.match(text, /^ExecStart=\/usr\/local\/bin\/etcd /m);
  // It must be there to be verified.
  writeFileSync(unit, text.replace('=/usr/local/bin/etcd', `="${OUR_ETCD}"`));
  const analyze = (...args: readonly string[]): void => {
    const { status, stdout, stderr } = spawnSync('systemd-analyze', args, { encoding: 'utf8' });
    assert.equal(`${status} ${stderr}`, '0 ', stdout);
  };
  analyze('verify', '--man=no', unit);
  analyze('security', '--offline=yes', `--threshold=${EXPOSURE_MAX * 10}`, unit);
});

test("the package's configuration sets nothing, and lists the settings of PRODUCTION.md", () => {
  const text = readFileSync(join(PACKAGING, 'linux', 'etcd.default'), 'utf8');
  const page = readFileSync(join(ROOT, 'docs', 'deploying', 'PRODUCTION.md'), 'utf8');
  assert.doesNotMatch(text, /^[^#\n]/m);
  assert.deepEqual(text.match(/(?<=^#)ETCD_.*/gm), page.match(/^ETCD_.*/gm));
});
