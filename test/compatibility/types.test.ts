// TypeScript that compiled with a release still compiles.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript-api';
import { RELEASES } from '../harness/stored-data.js';
import { LIBRARIES } from './public-surface.js';
import { compile, currentTypes, recordedTypes, TODAY } from './recorded-types.js';
import { typeComparison } from './type-comparison.js';
import { TYPED_PROGRAMS } from './typed-programs.js';

/** Each new error adds to these unions. */
const GROWING = ['read Reason', 'read ClientReason'];
/**
 * What a release has added, and an older mock lacks. "TypeScript programs" in docs/internals/PACKAGE.md
 * names each.
 */
const UNAVOIDABLE = {
  '0.2.0': ['write Election.campaign', 'write KeyValue.json', 'write Client.watchResponses'],
  '0.3.0': [
    ...['freeze', 'resume', 'isolate', 'setLatency', 'heal', 'advanceTime'].map(
      (name) => `write Etcd.${name}`,
    ),
    ...['partition', 'heal', 'elect', 'advanceTime'].map((name) => `write EtcdCluster.${name}`),
  ],
  '0.8.0': ['write Client.rpc'],
  '2.0.0': ['write Registration.update'],
};
/** 0.1.0 has no services. */
const isMockedIn = (version, name) => version !== '0.1.0' || !name.includes(' Registration.');

const isBefore = (version, other) => version.localeCompare(other, 'en', { numeric: true }) < 0;
const comparisons = readdirSync(RELEASES).map((version) => [version, typeComparison(version)]);
const files = new Map(comparisons.flatMap(([, comparison]) => [...comparison.files]));
for (const [version, text] of Object.entries(TYPED_PROGRAMS)) {
  const folder = `/released/${version}`;
  const importing = (root) =>
    text.replace(/etcd-ts\/\w+/g, (name) => join(root, LIBRARIES[name].replace(/ts$/, 'js')));
  for (const file of recordedTypes(version, folder)) files.set(...file);
  files.set(`${folder}/then.ts`, importing(folder));
  files.set(`${folder}/today.ts`, importing(TODAY));
}
const program = compile(new Map([...files, ...(await currentTypes())]));

for (const [version, { count, differences }] of comparisons) {
  test(`each export of ${version} can be read and written as before`, () => {
    assert.ok(count > 40, `only ${count} exports were compared`);
    const later = Object.entries(UNAVOIDABLE).filter(([release]) => isBefore(version, release));
    assert.deepEqual(
      new Set(differences(program).filter((one) => !GROWING.includes(one))),
      new Set(later.flatMap(([, names]) => names).filter((name) => isMockedIn(version, name))),
    );
  });
}

for (const version of Object.keys(TYPED_PROGRAMS)) {
  test(`a program for ${version} compiles with that release and today`, () => {
    const errors = ['then', 'today'].flatMap((name) => {
      const file = program.getSourceFile(`/released/${version}/${name}.ts`);
      return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)];
    });
    assert.equal(ts.formatDiagnostics(errors, ts.createCompilerHost({})), '');
  });
}
