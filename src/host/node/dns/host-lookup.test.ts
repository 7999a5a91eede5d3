// The hosts file, and the names that need no DNS server.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { hostsNames, lookupHost } from './host-lookup.js';
import { SEED } from '../../../../test/harness/run-settings.js';

test('a hosts file gives the names of an address, however it is spaced and spelled', () => {
  const line = fc.record({
    address: fc.oneof(fc.ipV4(), fc.constantFrom('fd00::1', 'FD00:0::01')),
    names: fc.subarray(['a', 'A.', 'a.b', 'ba'], { minLength: 1 }),
    space: fc.constantFrom(' ', '\t', '  \t'),
    isComment: fc.boolean(),
    end: fc.constantFrom('\n', '\r\n', ' # a\n'),
  });
  const property = fc.property(fc.array(line), (lines) => {
    const texts = lines.map(
      ({ address, names, space, isComment, end }) =>
        `${isComment ? '#' : ''}${[address, ...names].join(space)}${end}`,
    );
    const named = lines.filter(({ address, isComment }) => !isComment && address.includes(':'));
    assert.deepEqual(
      hostsNames(`not-an-address a\n${texts.join('')}`, 'fd00::1'),
      named.flatMap(({ names }) => names),
    );
  });
  fc.assert(property, { seed: SEED });
});

test('localhost and addresses resolve, and a canceled lookup does not call back', async () => {
  const first = (name: string) =>
    new Promise((resolve) => lookupHost(name, (_, found) => resolve(found[0])));
  lookupHost('localhost', () => assert.fail('canceled'))();
  assert.deepEqual(await first('localhost'), '127.0.0.1');
  assert.deepEqual(await first('::1'), '::1');
});
