// The console runs doctor's checks on the families that are declared in `registry.diagnostic`.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { declaredMember } from './declared-member.js';
import { ROOT } from '../../test/harness/oracles.js';

/** Doctor reads these only in place of a member's status, which the console always has. */
const STATUS_FALLBACKS = ['etcd_debugging_server_alarms', 'etcd_server_version'];

test("every metric that doctor's checks name is declared as diagnostic", () => {
  const folder = join(ROOT, 'src/client/admin/doctor');
  const sources = readdirSync(folder).filter((name) => /(?<!\.test)\.ts$/.test(name));
  const words = new Set(
    sources.flatMap((name) => readFileSync(join(folder, name), 'utf8').match(/\w+/g)),
  );
  const { families, diagnosticFamilies } = declaredMember();
  const others = families.filter((family) => !diagnosticFamilies.includes(family));
  assert.deepEqual(
    others.map(({ name }) => name).filter((name) => words.has(name)),
    STATUS_FALLBACKS,
  );
});
