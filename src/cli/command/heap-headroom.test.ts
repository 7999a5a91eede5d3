// The pacing of full collections: its rule, and its effect on a real heap.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { nextGrowingPercent } from './heap-headroom.js';

const SMALL = 12_000_000;

test('the headroom follows the allocation rate within its bounds', () => {
  assert.equal(nextGrowingPercent(400, 10_000, SMALL), 200);
  assert.equal(nextGrowingPercent(100, 2500, SMALL), 200);
  assert.equal(nextGrowingPercent(400, 60_000, SMALL), 50);
  assert.equal(nextGrowingPercent(50, 0, SMALL), 400);
});

test('a large heap is left to V8 until it has shrunk', () => {
  assert.equal(nextGrowingPercent(400, 10, 100_000_000), 0);
  assert.equal(nextGrowingPercent(0, 1250, SMALL), 200);
});

test('every full collection sets the flag again', () => {
  const script = `
    const v8 = require('node:v8');
    let calls = 0;
    v8.setFlagsFromString = () => calls++;
    require('node:module').syncBuiltinESMExports();
    import(${JSON.stringify(new URL('./heap-headroom.js', import.meta.url).href)}).then(async (pacing) => {
      pacing.paceFullCollections();
      for (let cycle = 1; cycle <= 3; cycle++) {
        await new Promise(setImmediate);
        gc();
        for (let i = 0; i < 1000 && calls <= cycle; i++) await new Promise((go) => setTimeout(go, 2));
      }
      console.log(calls >= 4);
    });`;
  const printed = execFileSync(process.execPath, ['--expose-gc', '-e', script], {
    encoding: 'utf8',
  });
  assert.match(printed, /true/);
});

test('a member with less than 512 MiB spends no memory on the pacing', () => {
  const script = `
    let flags = '';
    require('node:v8').setFlagsFromString = (flag) => (flags += flag);
    require('node:module').syncBuiltinESMExports();
    import(${JSON.stringify(new URL('./v8-tuning.js', import.meta.url).href)}).then(({ tuneV8 }) => {
      for (const limitMib of [511, 512]) {
        tuneV8(limitMib * 2 ** 20);
        console.log(String(flags.includes('--heap-growing-percent')));
      }
    });`;
  const printed = execFileSync(process.execPath, ['-e', script], { encoding: 'utf8' });
  assert.equal(printed, 'false\ntrue\n');
});
