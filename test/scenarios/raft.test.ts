// The runner of Raft scenario files. The golden files run in test/interop/etcd/raft-golden.test.ts.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseDirective, parseDirectives } from '../harness/raft/raft-datadriven.js';
import { runScenarioFile, runScenarioText } from '../harness/raft/raft-golden.js';

test('a difference is found and shown', () => {
  const folder = mkdtempSync(join(tmpdir(), 'scenario-'));
  const path = join(folder, 'wrong.txt');
  writeFileSync(
    path,
    'vote cfg=(1,2,3) votes=(y,y,n)\n----\nVoteLost\n\nvote cfg=(1) votes=(y)\n----\nVoteWon\n',
  );
  const { directives, differences } = runScenarioFile('raft/quorum', path);
  rmSync(folder, { recursive: true });
  assert.equal(directives, 2);
  assert.equal(differences.length, 1);
  assert.match(differences[0] ?? '', /wrong\.txt:1: vote\n- VoteLost\n\+ VoteWon/);
});

test('directives: continued lines, lists, nested parentheses, enclosed output', () => {
  assert.deepEqual(parseDirective('deliver-msgs 1 drop=(2, 3) type=MsgApp x=((a,b),c) e='), {
    command: 'deliver-msgs',
    args: [
      { key: '1', values: [] },
      { key: 'drop', values: ['2', '3'] },
      { key: 'type', values: ['MsgApp'] },
      { key: 'x', values: ['(a,b)', 'c'] },
      { key: 'e', values: [''] },
    ],
  });
  const text =
    '# a comment\n\na \\\n  b\nin put\n----\n----\none\n\ntwo\n----\n----\n\nc\n----\nthree\n';
  const [first, second] = parseDirectives(text);
  assert.deepEqual(
    { ...first, args: first?.args.map((one) => one.key) },
    { command: 'a', args: ['b'], input: 'in put', expected: 'one\n\ntwo\n', line: 3 },
  );
  assert.equal(second?.command, 'c');
  assert.equal(second?.expected, 'three\n');
});

test('an unknown command is an answer, unknown arguments are mistakes', () => {
  assert.deepEqual(runScenarioText('raft/interaction', 'dance\n----\n\n'), ['unknown command\n']);
  assert.throws(() => runScenarioText('raft/interaction', 'campaign x\n----\n\n'), /not a number/);
});
