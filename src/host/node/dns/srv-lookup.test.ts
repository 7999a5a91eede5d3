// The order of SRV queries for a resolver configuration.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { searchNames } from './srv-lookup.js';
import { SEED } from '../../../../test/harness/run-settings.js';

test('the search list and ndots follow resolv.conf', () => {
  const rows: [string, NodeJS.ProcessEnv, string][] = [
    ['', {}, 'a.b a.b.lan'],
    ['search x y\noptions timeout:1 ndots:5', {}, 'a.b.x a.b.y a.b'],
    ['search x\noptions ndots:2', {}, 'a.b.x a.b'],
    ['search x\r\ndomain\ty z\r\n#search w', {}, 'a.b a.b.y'],
    ['search . ; none', {}, 'a.b'],
    ['search x\noptions ndots:5', { LOCALDOMAIN: 'y', RES_OPTIONS: 'ndots:1' }, 'a.b a.b.y'],
  ];
  for (const [resolvConf, env, expected] of rows) {
    assert.equal(searchNames('a.b', { resolvConf, env, hostname: 'h.lan' }).join(' '), expected);
  }
});

test('any file queries the name itself once, and nothing else for an absolute name', () => {
  const unit = fc.constantFrom(
    'search ',
    'domain ',
    'options ',
    'ndots:',
    '9',
    '.',
    ' ',
    '\n',
    '#',
  );
  const property = fc.property(fc.string({ unit, size: 'medium' }), (resolvConf) => {
    const settings = { resolvConf, env: {}, hostname: 'h' };
    assert.equal(searchNames('a', settings).filter((name) => name === 'a').length, 1);
    assert.deepEqual(searchNames('a.', settings), ['a.']);
  });
  fc.assert(property, { seed: SEED });
});
