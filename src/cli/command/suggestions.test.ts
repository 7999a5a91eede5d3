// Suggestions for the real commands and flags of etcdctl.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROOT } from '../etcdctl/commands/commands.js';
import { findCommand, flagsOf } from './command-line.js';
import { nearestName } from './edit-distance.js';
import { parseFlags } from './flag-set.js';
import { commandHint, flagHint } from './suggestions.js';

test('an unknown flag gets the nearest one of its command, or none', () => {
  for (const [line, meant] of [
    ['get --prefx', '--prefix'],
    ['get --perfix', '--prefix'],
    ['get -prefix', '--prefix'],
    ['get --KEYS_ONLY', '--keys-only'],
    ['get --keys', '--keys-only'],
    ['get --lim=1', '--limit'],
    ['--endpoint a:1 get', '--endpoints'],
    ['get -endpoints=a:1', '--endpoints'],
    ['get -o json', '--write-out (-w)'],
    ['get -ojson', '--write-out (-w)'],
    ['get --ca-file=a', '--cacert'],
    ['get --insecure'],
    ['get --limit=x'],
    ['put --recursive'],
    ['del -fr'],
  ]) {
    const { path, args } = findCommand(ROOT, line.split(' '));
    const hint = flagHint(flagsOf(path), parseFlags(flagsOf(path), args));
    assert.equal(hint, meant ? `\nHint: did you mean ${meant}?` : '', line);
  }
});

test('an unknown subcommand gets the nearest one of its group, or none', () => {
  for (const [group, typed, meant] of [
    ['snapshot', 'backup', 'save'],
    ['snapshot', 'rest', 'restore'],
    ['auth', 'enabel', 'enable'],
    ['member', 'ls', 'list'],
    ['lease', 'create', 'grant'],
    ['member', 'replace'],
    ['auth', ''],
  ]) {
    const hint = commandHint(findCommand(ROOT, [group]).path, typed);
    assert.equal(hint, meant ? `\nHint: did you mean "etcdctl ${group} ${meant}"?` : '', typed);
  }
});

test('the nearest name is within one edit per four characters, and two at most', () => {
  assert.equal(nearestName('abc', ['abd', 'acb']), undefined);
  assert.equal(nearestName('abcd', ['abxy', 'dcba', 'abdc']), 'abdc');
  assert.equal(nearestName('abcdefgh', ['abcdef', 'abcdefg', 'abcdefgx']), 'abcdefg');
  assert.equal(nearestName('xabcd', ['abcd']), 'abcd');
  assert.equal(nearestName('abcdefgh', ['abcdef']), 'abcdef');
  assert.equal(nearestName('abcdefghijkl', ['abcdefghixyz']), undefined);
});
