// How extension commands are matched and listed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCommand } from './command-line.js';
import type { AnyRow } from './command-row.js';
import { usageText } from './help-text.js';

const ROOT: AnyRow = {
  name: 'ctl',
  summary: '',
  commands: [
    { name: 'txn', summary: 'standard' },
    { name: 'tenant', summary: 'added', isExtension: true },
  ],
};

function find(word: string): string | undefined {
  const found = findCommand(ROOT, [word]);
  return typeof found === 'string' ? found : found.path.at(-1)?.name;
}

test('an extension command matches by its full name only', () => {
  assert.equal(find('t'), 'txn');
  assert.equal(find('tenant'), 'tenant');
  assert.match(find('tenan') ?? '', /^unknown command.*Did you mean this\?\n\ttenant\n$/s);
});

test('help lists extension commands in a separate section', () => {
  assert.match(usageText([ROOT]), /:\n +txn +standard\n\netcd-ts commands\n +tenant +added\n\n/);
});

test('an unknown subcommand of an extension is an error that lists the subcommands', () => {
  const commands = [
    { name: 'add', summary: '' },
    { name: 'list', summary: '' },
  ];
  const group = { name: 'tenant', summary: '', isExtension: true, commands } as const;
  const leaf = { name: 'incr', summary: '', isExtension: true } as const;
  const root: AnyRow = { ...ROOT, commands: [group, leaf] };
  assert.equal(
    findCommand(root, ['tenant', 'create', 'shop']),
    'unknown command "create" for "ctl tenant"; use one of: add, list\nHint: did you mean "ctl tenant add"?',
  );
  assert.deepEqual(findCommand(root, ['tenant']), { path: [root, group], args: [] });
  assert.deepEqual(findCommand(root, ['incr', 'key']), { path: [root, leaf], args: ['key'] });
});
