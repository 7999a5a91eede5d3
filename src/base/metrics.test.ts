// The page of a registry, line by line as the client library of Prometheus for Go writes it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exponentialBounds, numberText, Registry } from './metrics.js';

test('numbers as Go writes them', () => {
  const rows: readonly (readonly [number, string])[] = [
    [0, '0'],
    [1, '1'],
    [-1, '-1'],
    [983_040, '983040'],
    [999_999.5, '999999.5'],
    [1_000_000, '1e+06'],
    [1_453_032, '1.453032e+06'],
    [2_147_483_648, '2.147483648e+09'],
    [2 ** 64, '1.8446744073709552e+19'],
    [1e100, '1e+100'],
    [0.0001, '0.0001'],
    [0.000101, '0.000101'],
    [0.00009999, '9.999e-05'],
    [1.471e-5, '1.471e-05'],
    [-2e-7, '-2e-07'],
    [0.010881345999999998, '0.010881345999999998'],
    [Number.NaN, 'NaN'],
    [Number.POSITIVE_INFINITY, '+Inf'],
    [Number.NEGATIVE_INFINITY, '-Inf'],
  ];
  for (const [value, text] of rows) assert.equal(numberText(value), text);
});

test('the page has families by name, and series by the values of their labels', () => {
  const registry = new Registry();
  const sent = registry.counters('sent_total', 'Bytes.', ['To', 'type']);
  sent.of('b', 'x').value = 3;
  sent.of('a', 'y').value = 2;
  sent.of('a', 'x').value = 1;
  sent.of('b', 'x').value += 1;
  registry.gauges('untouched', 'Not on the page.', ['id']);
  let size = 5;
  registry.sampled('gauge', 'size_bytes', 'Read when asked.', () => size);
  registry.counter('calls_total', 'A \\ and\na line.').value = 7;
  size = 6;
  assert.deepEqual(registry.page().split('\n'), [
    '# HELP calls_total A \\\\ and\\na line.',
    '# TYPE calls_total counter',
    'calls_total 7',
    '# HELP sent_total Bytes.',
    '# TYPE sent_total counter',
    'sent_total{To="a",type="x"} 1',
    'sent_total{To="a",type="y"} 2',
    'sent_total{To="b",type="x"} 4',
    '# HELP size_bytes Read when asked.',
    '# TYPE size_bytes gauge',
    'size_bytes 6',
    '',
  ]);
});

test('a state that holds no more stays on the page as 0', () => {
  const registry = new Registry();
  let version = '3.6';
  registry.states('speaks', 'S.', ['version'], () => [[version]]);
  assert.match(registry.page(), /gauge\nspeaks\{version="3.6"\} 1\n$/);
  version = '3.7';
  assert.match(registry.page(), /gauge\nspeaks\{version="3.6"\} 0\nspeaks\{version="3.7"\} 1\n$/);
});

test('values of labels are quoted', () => {
  const registry = new Registry();
  registry.gauges('g', 'G.', ['l']).of('a"b\\c\nd').value = 1;
  assert.match(registry.page(), /^g\{l="a\\"b\\\\c\\nd"\} 1$/m);
});

test('a histogram counts what is at or below each bound', () => {
  const registry = new Registry();
  const bounds = exponentialBounds(0.5, 2, 3);
  const family = registry.histograms('took_seconds', 'T.', { labels: ['op'], bounds });
  const took = family.of('put');
  for (const value of [0.25, 0.5, 0.75, 3]) took.observe(value);
  took.observe(1, 2);
  assert.deepEqual(registry.page().split('\n').slice(2), [
    'took_seconds_bucket{op="put",le="0.5"} 2',
    'took_seconds_bucket{op="put",le="1"} 5',
    'took_seconds_bucket{op="put",le="2"} 5',
    'took_seconds_bucket{op="put",le="+Inf"} 6',
    'took_seconds_sum{op="put"} 6.5',
    'took_seconds_count{op="put"} 6',
    '',
  ]);
});

test('a summary has the quarters of its latest values, and the sum of all', () => {
  const registry = new Registry();
  const pauses = registry.summary('pause_seconds', 'P.');
  const lines = (): string[] => registry.page().split('\n').slice(1, -1);
  const quantiles = ['0', '0.25', '0.5', '0.75', '1'];
  const expected = (values: readonly number[], sum: number, count: number): string[] => [
    '# TYPE pause_seconds summary',
    ...quantiles.map((one, i) => `pause_seconds{quantile="${one}"} ${values[i]}`),
    `pause_seconds_sum ${sum}`,
    `pause_seconds_count ${count}`,
  ];
  assert.deepEqual(lines(), expected([0, 0, 0, 0, 0], 0, 0));
  for (const value of [4, 1]) pauses.observe(value);
  assert.deepEqual(lines(), expected([1, 1, 4, 4, 4], 5, 2), 'as the real server shows two');
  for (let i = 0; i < 256; i++) pauses.observe(7);
  assert.deepEqual(lines(), expected([7, 7, 7, 7, 7], 1797, 258));
});

test('a value that is too long is another one', () => {
  const registry = new Registry();
  const calls = registry.counters('calls_total', 'Calls.', ['type', 'version']);
  for (const version of ['x'.repeat(1000), 'y'.repeat(1000)]) calls.of('unary', version).value += 1;
  assert.match(registry.page(), /^calls_total\{type="unary",version="other"\} 2$/m);
});

test('a name has one owner, and labels their order', () => {
  const registry = new Registry();
  registry.counter('a_total', 'A.');
  assert.throws(() => registry.gauge('a_total', 'Another.'), /registered only once/);
  assert.throws(() => registry.gauges('b', 'B.', ['b', 'a']), /in their order/);
});

test('a diagnostic family is on both pages, and each page samples it again', () => {
  const registry = new Registry();
  let reads = 0;
  const read = registry.diagnostic.perPage(() => ++reads);
  registry.diagnostic.sampled('gauge', 'a', '', read);
  registry.gauge('b', '');
  const samples = (one: Registry) => one.page().replace(/^#.*\n/gm, '');
  assert.equal(samples(registry), 'a 1\nb 0\n');
  assert.equal(samples(registry.diagnostic), 'a 2\n');
  assert.equal(samples(registry), 'a 3\nb 0\n');
});
