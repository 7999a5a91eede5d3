// The flags and variables that count beside a configuration file.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataOptionsBeside } from './data-options.js';

function beside(file, flags, variables = {}) {
  const values = new Map(Object.entries(file));
  const result = dataOptionsBeside(
    { path: 'a.yml', values },
    new Map(Object.entries(flags)),
    variables,
  );
  return typeof result === 'string' ? result : Object.fromEntries(result);
}

test('only the options that decide about data count beside a file', () => {
  const kept = {
    join: 'a:1',
    'join-replace': 'true',
    'read-replica': 'true',
    'auto-repair': 'true',
  };
  const variables = { ETCD_BACKUP_URL: 'file:///b', ETCD_AUTO_RECLAIM: '', ETCD_DATA_DIR: 'd' };
  const flags = { ...kept, name: 'n', 'force-new-cluster': 'true' };
  assert.deepEqual(beside({ join: 'a:1' }, flags, variables), {
    ...kept,
    'backup-url': 'file:///b',
  });
});

test('an invalid or contradicted value is an error that names its source', () => {
  assert.match(beside({}, {}, { ETCD_AUTO_REPAIR: 'maybe' }), /"maybe" for ETCD_AUTO_REPAIR/);
  assert.match(beside({ join: 'a:1' }, { join: 'b:1' }), /^--join differs from join in a.yml/);
});

test('two spellings of one value agree', () => {
  const flags = { 'auto-repair': '1', 'join-timeout': '60s' };
  assert.deepEqual(beside({ 'auto-repair': 'true', 'join-timeout': '1m' }, flags), flags);
  assert.match(beside({ 'auto-repair': 'false' }, flags), /^--auto-repair differs/);
  assert.match(beside({ 'join-timeout': '2m' }, flags), /^--join-timeout differs/);
});
