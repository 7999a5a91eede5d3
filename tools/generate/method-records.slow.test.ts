// The compiler rejects a method that lacks its record or its handler, and a record that lacks a rule.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const source = (path) => JSON.stringify(join(ROOT, 'src', path));

const PROGRAM = `
import ${source('api/services.js')};
import { PUT_KEYS as keys } from ${source('api/methods/key-rules.js')};
import type { RulesOf } from ${source('api/methods/rules.js')};
import type { MethodTypes } from ${source('wire/gen/method-types.js')};

declare module ${source('wire/gen/method-types.js')} {
  interface MethodTypes { 'New.Put': MethodTypes['KV.Put'] }
}

type Put = RulesOf<MethodTypes['New.Put']>;
const common = { access: 'entry', backpressure: 'wait', audit: ['key'] } as const;
const { request, response, writes } = keys;
const tenant = 'translated';
({ ...common, keys, tenant }) satisfies Put;
// @ts-expect-error
({ ...common, tenant }) satisfies Put;
// @ts-expect-error
({ ...common, keys }) satisfies Put;
// @ts-expect-error
({ ...common, keys: 'verbatim', tenant }) satisfies Put;
// @ts-expect-error
({ ...common, keys: { request, response }, tenant }) satisfies Put;
// @ts-expect-error
({ ...common, keys: { request, writes }, tenant }) satisfies Put;
// @ts-expect-error
({ ...common, keys, tenant, audit: ['range_end'] }) satisfies Put;
`;

test('a method without its record or its handler does not compile', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'method-records-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const compilerOptions = {
    tsBuildInfoFile: 'cache',
    typeRoots: [join(ROOT, 'node_modules/@types')],
  };
  const project = { extends: join(ROOT, 'tsconfig.json'), compilerOptions, include: ['new.mts'] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project));
  writeFileSync(join(folder, 'new.mts'), PROGRAM);
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [tsc, '-p', folder], { encoding: 'utf8' });
  const errors = stdout.split(/\n(?=\S)/);
  for (const file of ['records.ts', 'services.ts']) {
    assert.ok(
      errors.some((text) => text.includes(file) && /New\.Put\W+ is missing/.test(text)),
      stdout,
    );
  }
  assert.doesNotMatch(stdout, /new\.mts\(/);
});
