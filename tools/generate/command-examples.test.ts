// Each command that Go etcd lacks has an example, and the example is a valid command line.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROOT as ETCDCTL } from '../../src/cli/etcdctl/commands/commands.js';
import { ROOT as ETCDUTL } from '../../src/cli/etcdutl/commands.js';
import { findCommand, flagsOf } from '../../src/cli/command/command-line.js';
import { parseFlags } from '../../src/cli/command/flag-set.js';

const addedBelow = (row, isAdded = row.isExtension) =>
  row.commands?.flatMap((each) => addedBelow(each, isAdded || each.isExtension)) ??
  (isAdded ? [row] : []);

test('each added command has an example that parses', () => {
  for (const root of [ETCDCTL, ETCDUTL]) {
    assert.ok(addedBelow(root).length >= 4);
    for (const command of addedBelow(root)) {
      for (const example of (command.examples ?? '').split('\n')) {
        const [program, ...words] = example.trim().split(' ');
        assert.equal(program, root.name, `${command.name} has an example`);
        const { path, args } = findCommand(root, words);
        assert.equal(path.at(-1), command);
        assert.equal(typeof parseFlags(flagsOf(path), args), 'object', example);
      }
    }
  }
});
