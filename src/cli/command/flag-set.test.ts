// The command line as pflag and cobra read it: forms of flags, complaints, names of commands.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCommand, flagsOf } from './command-line.js';
import { ROOT } from '../etcdctl/commands/commands.js';
import { FlagValues, parseFlags } from './flag-set.js';

function parse(...args: string[]): { operands: readonly string[]; flags: FlagValues } {
  const found = findCommand(ROOT, args);
  assert.ok(typeof found !== 'string', String(found));
  const rows = flagsOf(found.path);
  const parsed = parseFlags(rows, found.args);
  assert.ok(typeof parsed !== 'string', String(parsed));
  return { operands: parsed.operands, flags: new FlagValues(rows, parsed.given) };
}

function complaintOf(...args: string[]): string {
  const found = findCommand(ROOT, args);
  if (typeof found === 'string') return found;
  const parsed = parseFlags(flagsOf(found.path), found.args);
  assert.ok(typeof parsed === 'string', args.join(' '));
  return parsed;
}

test('forms of a flag', () => {
  for (const args of [['-w', 'json'], ['-wjson'], ['-w=json'], ['--write-out=json']]) {
    assert.equal(parse('get', ...args, 'a').flags.text('write-out'), 'json', args.join(' '));
    assert.deepEqual(parse(...args, 'get', 'a').operands, ['a'], args.join(' '));
  }
  assert.equal(parse('get', 'a').flags.text('write-out'), 'simple');
  assert.equal(parse('get', 'a', '--prefix=false').flags.boolean('prefix'), false);
  assert.equal(parse('get', 'a', '--limit=0x10').flags.integer('limit'), 16);
  assert.equal(
    parse('get', 'a', '--command-timeout=1m1s').flags.durationMs('command-timeout'),
    61e3,
  );
  assert.deepEqual(parse('compaction', '--', '-1').operands, ['-1']);
  assert.deepEqual(parse('put', 'a', '--prev-kv', '--', '--b').operands, ['a', '--b']);
});

test('reading a flag that the command does not declare is a bug', () => {
  const { flags } = parse('get', 'a');
  for (const read of ['isGiven', 'text', 'boolean', 'integer', 'durationMs', 'list'] as const) {
    assert.throws(() => flags[read]('prefx'), /AssertionError: the command has no flag --prefx/);
  }
  assert.deepEqual([flags.isDeclared('prefix'), flags.isDeclared('lease')], [true, false]);
});

test('lists go on, everything else is replaced', () => {
  const { flags } = parse('get', '--endpoints=a,b', '--endpoints', 'c', '--rev=1', '--rev=2', 'k');
  assert.deepEqual(flags.list('endpoints'), ['a', 'b', 'c']);
  assert.equal(flags.integer('rev'), 2);
  assert.deepEqual(parse('get', 'k').flags.list('endpoints'), ['127.0.0.1:2379']);
});

test('what is wrong is told in the words of Go', () => {
  const rows: [string, string][] = [
    ['get --bogus', 'unknown flag: --bogus'],
    ['get -xy', "unknown shorthand flag: 'x' in -xy"],
    ['get --limit', 'flag needs an argument: --limit'],
    ['txn -iw', "flag needs an argument: 'w' in -w"],
    [
      'get --limit=a',
      'invalid argument "a" for "--limit" flag: strconv.ParseInt: parsing "a": invalid syntax',
    ],
    [
      'get --dial-timeout=5',
      'invalid argument "5" for "--dial-timeout" flag: time: missing unit in duration "5"',
    ],
  ];
  for (const [line, complaint] of rows) {
    assert.equal(complaintOf(...line.split(' ')), complaint, line);
  }
});

test('names may be shortened, and a wrong one is told what it may have been', () => {
  const nameOf = (...args: string[]): string => {
    const found = findCommand(ROOT, args);
    return typeof found === 'string' ? found : found.path.map((row) => row.name).join(' ');
  };
  assert.equal(nameOf('vers'), 'etcdctl version');
  assert.equal(nameOf('en', 'heal'), 'etcdctl endpoint health');
  assert.equal(nameOf('lease', 'bogus'), 'etcdctl lease');
  assert.equal(
    nameOf('e'),
    'unknown command "e" for "etcdctl"\n\nDid you mean this?\n\tget\n\tdel\n\tendpoint\n\telect\n',
  );
  assert.equal(nameOf('xyzzy'), 'unknown command "xyzzy" for "etcdctl"');
});

test('a list is a line of CSV', () => {
  for (const [text, items] of [
    ['"a"', ['a']],
    ['"a","b",c', ['a', 'b', 'c']],
    ['"a,b"\r', ['a', 'b']],
    ['"a""b",""', ['a"b', '']],
    ['a"b,"c', ['a"b', '"c']],
    ['""', []],
  ])
    assert.deepEqual(parse('get', `--endpoints=${text}`).flags.list('endpoints'), items, text);
});
