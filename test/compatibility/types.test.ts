// TypeScript that compiled with the newest recorded release still compiles.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript-api';
import { LIBRARIES } from './public-surface.js';
import { NEWEST_RELEASE } from './recorded-names.js';
import { compile, currentTypes, recordedTypes, TODAY } from './recorded-types.js';
import { typeComparison } from './type-comparison.js';
import { TYPED_PROGRAM } from './typed-program.js';

/** Each new error adds to these unions. */
const GROWING = ['read Reason', 'read ClientReason'];
/** What a mock of that release lacks today. "TypeScript programs" in docs/internals/PACKAGE.md names each. */
const UNAVOIDABLE = [];
const RELEASED = '/released';

const importing = (root) =>
  TYPED_PROGRAM.replace(/etcd-ts\/\w+/g, (name) =>
    join(root, LIBRARIES[name].replace(/ts$/, 'js')),
  );
const { files, count, differences } = typeComparison();
const program = compile(
  new Map([
    ...files,
    ...recordedTypes(RELEASED),
    ...(await currentTypes()),
    [`${RELEASED}/then.ts`, importing(RELEASED)],
    [`${RELEASED}/today.ts`, importing(TODAY)],
  ]),
);

test(`each export of ${NEWEST_RELEASE} can be read and written as before`, () => {
  assert.ok(count > 40, `only ${count} exports were compared`);
  assert.deepEqual(
    new Set(differences(program).filter((one) => !GROWING.includes(one))),
    new Set(UNAVOIDABLE),
  );
});

test(`a program compiles with ${NEWEST_RELEASE} and today`, () => {
  const errors = ['then', 'today'].flatMap((name) => {
    const file = program.getSourceFile(`${RELEASED}/${name}.ts`);
    return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)];
  });
  assert.equal(ts.formatDiagnostics(errors, ts.createCompilerHost({})), '');
});
