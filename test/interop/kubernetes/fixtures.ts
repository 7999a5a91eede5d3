// Compares `-w yaml` with Kubernetes' own fixtures: k8s.io/api has each kind, with every field set, as
// protobuf and as JSON.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { keyValueYaml } from '../../../src/format/record-yaml.js';
import { newKeyValue } from '../../../src/wire/gen/mvccpb.js';

/** A WatchEvent has no TypeMeta, so its fixture does not name its kind. This names it. */
const WATCH_EVENT_TYPE = Buffer.from('\x0a\x10\x0a\x02v1\x12\x0aWatchEvent');

/** `folder` is one of the module's `testdata`. Returns the number of fixtures. */
export function assertFixturesMatch(folder: string): number {
  const names = readdirSync(folder).filter((name) => /(?<!after_roundtrip)\.pb$/.test(name));
  assert.ok(names.includes('core.v1.Pod.pb'));
  for (const name of names) {
    let value = readFileSync(join(folder, name));
    const expected = JSON.parse(readFileSync(join(folder, name.replace(/pb$/, 'json')), 'utf8'));
    if (name.endsWith('.WatchEvent.pb')) {
      value = Buffer.concat([value, WATCH_EVENT_TYPE]);
      Object.assign(expected, { apiVersion: 'v1', kind: 'WatchEvent' });
    }
    const record = parse(
      keyValueYaml(newKeyValue({ key: 'k', version: 1, value }), { hex: false }),
    );
    const managers = expected.metadata?.managedFields?.map(({ manager }) => manager);
    delete expected.metadata?.managedFields;
    assert.deepEqual({ [name]: record.value }, { [name]: expected });
    assert.deepEqual(record.field_managers, managers, name);
  }
  return names.length;
}
