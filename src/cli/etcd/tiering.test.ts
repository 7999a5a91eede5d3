// The effect of each tiering flag on the V8 that runs this test.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { AMPLE_BYTES } from '../../config/memory-budgets.js';

const MODULE = JSON.stringify(new URL('./tiering.js', import.meta.url).href);
const IS_MEASURED = /^(13|14)\.6\./.test(process.versions.v8);
const SYNCHRONOUS = ['--allow-natives-syntax', '--no-concurrent-recompilation', '--no-use-osr'];

/** Runs `script` after `optimizeSooner`, without the flag that contains `omitted`. */
function outputOf(script, options = {}) {
  const { omitted = 'none', nodeFlags = [], before = '' } = options;
  const { cores = 1, memoryMib = 1024 } = options;
  const program = `
    const v8 = require('node:v8');
    const set = v8.setFlagsFromString;
    const flags = [];
    v8.setFlagsFromString = (flag) => flag.includes('${omitted}') || (flags.push(flag), set(flag));
    require('node:module').syncBuiltinESMExports();
    ${before}
    import(${MODULE}).then(({ optimizeSooner }) => {
      optimizeSooner({ cores: ${cores}, memoryBytes: ${memoryMib} * 2 ** 20 });
      ${script}
    });`;
  const output = { encoding: 'utf8', maxBuffer: 2 ** 26 };
  const run = spawnSync(process.execPath, [...SYNCHRONOUS, ...nodeFlags, '-e', program], output);
  assert.deepEqual([run.status, run.stderr], [0, '']);
  return run.stdout;
}

const callsUntil = (tier) => `
  function triple(x) { return x * 3; }
  function hot(x) { let sum = 0; for (let i = 0; i < 2; i++) sum += triple(x); return sum + x; }
  let calls = 0;
  while (!%ActiveTierIs${tier}(hot) && calls < 1000000) hot(++calls);
  console.log(String(calls));`;

test('the tiering flags print nothing, and are set only on measured versions of V8', () => {
  const count = 'console.log(String(flags.length));';
  assert.equal(outputOf(count), IS_MEASURED ? '8\n' : '0\n');
  for (const versions of [
    "{ v8: '14.7.1' }",
    "{ v8: '13.6.1', bun: '1' }",
    "{ v8: '13.6.1', deno: '2' }",
  ]) {
    const before = `Object.defineProperty(process, 'versions', { value: ${versions} });`;
    assert.equal(outputOf(count, { before }), '0\n');
  }
});

if (IS_MEASURED) {
  const withAndWithout = (omitted, script) =>
    [undefined, omitted].map((flag) => Number(outputOf(script, { omitted: flag })));

  test('Maglev compiles a function after a third of the calls', () => {
    const [calls, defaultCalls] = withAndWithout('count-for-maglev', callsUntil('Maglev'));
    assert.ok(3 * calls < defaultCalls, `${calls} and ${defaultCalls}`);
  });

  test('with less than a core, Maglev compiles a function later, and still sooner than by default', () => {
    const [calls, limited, defaultCalls] = [
      { cores: 1 },
      { cores: 0.9 },
      { cores: 0.9, omitted: 'count-for-maglev' },
    ].map((options) => Number(outputOf(callsUntil('Maglev'), options)));
    assert.ok(
      2 * calls < limited && limited < defaultCalls,
      `${calls}, ${limited} and ${defaultCalls}`,
    );
  });

  test('a new shape of an argument postpones Maglev only briefly', () => {
    const script = `
      function hot(object) { return object.a + object.a + object.a; }
      let calls = 0;
      while (!%ActiveTierIsMaglev(hot) && calls < 100000) hot(++calls < 30 ? { a: 1 } : { b: 1, a: 1 });
      console.log(String(calls));`;
    const [calls, defaultCalls] = withAndWithout('after-ic-update', script);
    assert.ok(3 * calls < defaultCalls, `${calls} and ${defaultCalls}`);
  });

  test('Turbofan compiles a function as late as it does by default on Node.js 26', () => {
    const [calls, defaultCalls] = withAndWithout('count-for-turbofan', callsUntil('Turbofan'));
    const expectedRatio = process.versions.v8.startsWith('13.') ? '1.6' : '1.0';
    assert.equal((calls / defaultCalls).toFixed(1), expectedRatio);
  });

  test('with less than a core, Turbofan compiles a function six times later', () => {
    const [limited, calls] = [0.9, 1].map((cores) =>
      Number(outputOf(callsUntil('Turbofan'), { cores })),
    );
    assert.equal(Math.round(limited / calls), 6);
  });

  for (const [omitted, trace, line] of [
    ['inlining', '--trace-maglev-inlining', /inlining .*triple/i],
    ['peeling', '--trace-maglev-graph-building', /loop peeling/i],
  ]) {
    test(`on one core, Maglev does no ${omitted}`, () => {
      const nodeFlags = [trace];
      assert.doesNotMatch(outputOf(callsUntil('Maglev'), { nodeFlags }), line);
      assert.match(outputOf(callsUntil('Maglev'), { nodeFlags, omitted }), line);
    });
  }

  test('Maglev inlines only with two cores and ample memory, and less than by default', () => {
    const script = `
      const steps = Array.from({ length: 12 }, (_, i) => 'step' + i);
      const body = '(x) { return ' + 'x * 3 + '.repeat(8) + 'x; }';
      const code = steps.map((name) => 'function ' + name + body).join('');
      const sum = steps.map((name) => name + '(x)').join('+');
      const hot = new Function(code + 'return function hot(x) { return ' + sum + '; }')();
      for (let i = 0; !%ActiveTierIsMaglev(hot); i++) hot(1);`;
    const options = { cores: 2, nodeFlags: ['--trace-maglev-inlining'] };
    const refusal = /cannot inline .*step11.*bytecode size/;
    assert.match(outputOf(script, options), refusal);
    assert.doesNotMatch(outputOf(script, { ...options, omitted: 'cumulative' }), refusal);

    const inlines = (cores, memoryMib) =>
      !outputOf('console.log(flags.join())', { cores, memoryMib }).includes('no-maglev-inlining');
    const mib = AMPLE_BYTES / 2 ** 20;
    assert.deepEqual(
      [inlines(2, mib), inlines(1.9, mib), inlines(2, mib - 1)],
      [true, false, false],
    );
  });

  test('Turbofan does not compile a running loop', () => {
    const script = `
      function hot() { for (let i = 0; i < 1e6; i++) if (i % 1000 === 0) %FinalizeOptimization(); }
      hot();`;
    const nodeFlags = ['--concurrent-recompilation', '--use-osr', '--trace-opt'];
    const line = /JSFunction hot .*TURBOFAN.* OSR/;
    assert.doesNotMatch(outputOf(script, { nodeFlags }), line);
    assert.match(outputOf(script, { nodeFlags, omitted: 'osr-from' }), line);
  });

  // The number of threads shows only in timing. V8 derives this tag from the flags that differ from their defaults.
  for (const compiler of ['maglev', 'turbofan']) {
    test(`the limit on ${compiler} threads changes the configuration of V8`, () => {
      const script = 'console.log(String(v8.cachedDataVersionTag()));';
      const [tag, defaultTag] = withAndWithout(`${compiler}-max-threads`, script);
      assert.notEqual(tag, defaultTag);
    });
  }
}
