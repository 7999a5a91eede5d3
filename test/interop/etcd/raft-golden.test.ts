// Runs every golden file of the Go Raft module against our Raft and compares output byte for byte.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { goldenFolder, runScenarioFile, scenarioKinds } from '../../harness/raft/raft-golden.js';
import { hasGo } from '../../harness/oracles.js';

for (const kind of scenarioKinds()) {
  test(`golden files of ${kind}`, { skip: !hasGo() }, async (t) => {
    const folder = goldenFolder(kind);
    const files = readdirSync(folder).filter((name) => name.endsWith('.txt'));
    assert.ok(files.length > 0, `no scenario in ${folder}`);
    for (const file of files) {
      await t.test(file, () => {
        const { directives, differences } = runScenarioFile(kind, join(folder, file));
        assert.ok(directives > 0, 'a scenario has directives');
        assert.equal(differences.join('\n\n'), '');
      });
    }
  });
}
