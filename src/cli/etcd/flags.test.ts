// The command line: Go's syntax and words.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDurationMs, parseInteger } from '../../config/flag-values.js';
import { parseFlags } from './flags.js';

const valuesOf = (...args: string[]): ReadonlyMap<string, string> => {
  const parsed = parseFlags(args);
  assert.ok(parsed.refusal === undefined, JSON.stringify(parsed));
  return parsed.given.values;
};

test('forms of a flag', () => {
  for (const args of [['-name', 'v'], ['--name', 'v'], ['-name=v'], ['--name=x', '--name=v']]) {
    assert.equal(valuesOf(...args).get('name'), 'v', args.join(' '));
  }
  assert.equal(valuesOf('--name', '--foo').get('name'), '--foo');
  assert.equal(valuesOf('--pre-vote').get('pre-vote'), 'true');
  const stopped = parseFlags(['--pre-vote', 'false', '--name=x']);
  assert.ok(stopped.refusal === undefined);
  assert.deepEqual(stopped.given.rest, ['false', '--name=x']);
  assert.deepEqual(valuesOf('--snapshot', '--vv=3').size, 0);
});

test('misuse is told in the words of Go', () => {
  const rows: [string[], string, string?][] = [
    [['--foo'], 'flag provided but not defined: -foo'],
    [['---name=x'], 'bad flag syntax: ---name=***'],
    [['--=x'], 'bad flag syntax: --=x'],
    [['--name'], 'flag needs an argument: -name'],
    [
      ['--heartbeat-interval=abc'],
      'invalid value "abc" for flag -heartbeat-interval: parse error',
      '--heartbeat-interval: give a number of milliseconds without a unit, such as 100',
    ],
    [
      ['--pre-vote=maybe'],
      'invalid boolean value "maybe" for -pre-vote: parse error',
      '--pre-vote: give true or false',
    ],
    [
      ['--initial-cluster-state', 'foo'],
      'invalid value "foo" for flag -initial-cluster-state: invalid value',
    ],
    [
      ['--max-txn-ops=18446744073709551616'],
      'invalid value "18446744073709551616" for flag -max-txn-ops: value out of range',
      '--max-txn-ops: give a whole number, such as 128',
    ],
  ];
  for (const [args, message, hint] of rows) {
    assert.deepEqual(parseFlags(args).refusal, { kind: 'misuse', message, ...(hint && { hint }) });
  }
});

test('values', () => {
  const integers: [string, bigint | undefined][] = [
    ['0x10', 16n],
    ['1_000', 1000n],
    ['010', 8n],
    ['0b11', 3n],
    ['-5', -5n],
    ['09', undefined],
    ['5s', undefined],
    ['1__0', undefined],
    ['_1', undefined],
    ['0x_1', 1n],
  ];
  for (const [text, value] of integers) assert.equal(parseInteger(text), value, text);
  const durations: [string, number | undefined][] = [
    ['1h30m', 5_400_000],
    ['1.5s', 1500],
    ['0', 0],
    ['-2s', -2000],
    ['5', undefined],
    ['', undefined],
    ['2562048h', undefined],
  ];
  for (const [text, value] of durations) assert.equal(parseDurationMs(text), value, text);
});

test('--cors takes the origins of browser extensions and desktop applications', () => {
  const origins = 'chrome-extension://abcdef,https://app.example,tauri://localhost';
  assert.equal(valuesOf(`--cors=${origins}`).get('cors'), origins);
  for (const [origin, cause] of [
    ['null', /scheme must be/],
    ['htps://app.example', /scheme must be/],
    ['httos://app.example', /scheme must be/],
    ['ws://app.example:80', /scheme must be/],
    ['wss://app.example', /scheme must be/],
    ['https://first.example/,https://second.example/', /and no path: https:..first/],
    ['file://', /must have a host/],
    ['tauri://localhost/', /and no path/],
  ])
    assert.match(JSON.stringify(parseFlags([`--cors=${origin}`]).refusal), cause);
});
