// A mistake in a flag, a variable or a file comes with what to type instead.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { tell } from '../../../test/doubles/told-server.js';
import { SEED } from '../../../test/harness/run-settings.js';
import { valueComplaint } from '../../config/option-values.js';
import { OPTIONS } from '../../config/options.js';
import { valueAdvice } from '../../config/value-advice.js';
import { withVariableAdvice } from './added-variables.js';
import { variableOf } from './environment.js';
import { parseFlags } from './flags.js';

const FILE = ['--config-file=f'];
const hintOf = (arg) => parseFlags([arg]).refusal.hint;
const logOf = async (...told) => (await tell(...told)).lines.join('\n');

test('a value with a unit gets the unit of its flag, and the value to type', async () => {
  for (const [name, value, expected] of [
    ['quota-backend-bytes', '8GB', 'bytes without a unit; for 8GiB, write 8589934592'],
    ['quota-backend-bytes', '8Gi', 'bytes without a unit; for 8GiB, write 8589934592'],
    ['max-request-bytes', '1.5M', 'for 1.5MiB, write 1572864'],
    ['max-request-bytes', '10m', 'for 10MiB, write 10485760'],
    ['heartbeat-interval', '10m', 'milliseconds without a unit, such as 100'],
    ['max-request-bytes', '512B', 'for 512B, write 512'],
    ['max-request-bytes', 'much', 'bytes without a unit, such as 1572864'],
    ['bootstrap-defrag-threshold-megabytes', '1GiB', 'MiB without a unit; for 1GiB, write 1024'],
    ['heartbeat-interval', '250ms', 'milliseconds without a unit; for 250ms, write 250'],
    ['heartbeat-interval', '-1s', 'milliseconds without a unit, such as 100'],
    ['heartbeat-interval', '1us', 'milliseconds without a unit, such as 100'],
    ['election-timeout', '2.5s', 'for 2.5s, write 2500'],
    ['auth-token-ttl', '5min', 'seconds without a unit; for 5min, write 300'],
    ['self-signed-cert-validity', '10y', 'years without a unit; for 10y, write 10'],
    ['corrupt-check-time', '7d', 'for 7d, write 168h'],
    ['corrupt-check-time', '5min', 'for 5min, write 5m'],
    ['corrupt-check-time', '90 sec', 'for 90 sec, write 90s'],
    ['corrupt-check-time', '5 ms', 'for 5 ms, write 5ms'],
    ['corrupt-check-time', 'often', 'a duration in ms, s, m or h, such as 30s'],
    ['snapshot-count', '10k', 'a whole number, such as 10000'],
    ['pre-vote', 'maybe', 'true or false'],
  ]) {
    assert.ok(hintOf(`--${name}=${value}`).endsWith(expected), hintOf(`--${name}=${value}`));
    for (const log of [
      await logOf([], { [variableOf(name)]: value }),
      await logOf(FILE, {}, `${name}: ${value}`),
    ])
      assert.ok(log.includes(expected), log);
  }
  assert.match(hintOf('--corrupt-check-time=5'), /such as 5s or 5ms$/);
  assert.equal(hintOf('--listen-peer-urls=x'), undefined);
  assert.match(await logOf(FILE, {}, 'name: 1'), /name: put the value in quotes/);
  assert.match(await logOf(FILE, {}, 'max-wals: "1"'), /max-wals: write the value without quotes/);
});

test('a number with an exponent gets its digits', async () => {
  const expected = /Helm.*for 8.589934592e\+09, write 8589934592/;
  assert.match(hintOf('--quota-backend-bytes=8.589934592e+09'), expected);
  assert.match(await logOf([], { ETCD_QUOTA_BACKEND_BYTES: '8.589934592e+09' }), expected);
  assert.match(hintOf('--snapshot-count=1e+06'), /write 1000000$/);
  assert.match(await logOf(['--auto-compaction-retention=1e+06']), /write 1000000/);
});

test('an invalid retention gets the duration to type', async () => {
  for (const [value, expected] of [
    ['1d', /for 1d, write 24h/],
    ['0.5', /for 0.5h, write 30m/],
    ['-1', /a duration in ms, s, m or h/],
  ] as const) {
    assert.match(await logOf([`--auto-compaction-retention=${value}`]), expected);
    assert.match(await logOf(FILE, {}, `auto-compaction-retention: ${value}`), expected);
  }
});

test('an empty variable is not taken for a misspelt one', async () => {
  const log = await logOf([], { ETCD_CERTS_DIR: '' });
  assert.match(log, /ETCD_CERTS_DIR is empty/);
  assert.doesNotMatch(log, /did you mean/);
});

test(`every value that the advice computes has the syntax of its flag (SEED=${SEED})`, () => {
  const rows = OPTIONS.filter(({ type }) => /int|duration/.test(type));
  const units = fc.constantFrom('', 'B', 'k', 'MB', 'Gi', 'ms', ' s', 'min', 'h', 'd', 'y', 'x');
  const count = fc.oneof(
    fc.nat(100),
    fc.nat(10_000).map((n) => n / 100),
  );
  const property = fc.property(fc.constantFrom(...rows), count, units, (row, number, unit) => {
    const [value] = /\S+$/.exec(valueAdvice(row, `${number}${unit}`));
    assert.equal(valueComplaint(row, value), undefined, `${row.name} ${value}`);
  });
  fc.assert(property, { numRuns: 2000, seed: SEED });
});

test('a misspelt name gets the nearest option', async () => {
  for (const [typed, meant] of [
    ['data_dir', 'data-dir'],
    ['auto-repiar', 'auto-repair'],
    ['nane', 'name'],
    ['data-dirxy', 'data-dir'],
    ['initialAdvertisePeerUrls', 'initial-advertise-peer-urls'],
    ['listen-clent-urls', 'listen-client-urls'],
    ['peer-crt-file', 'peer-cert-file'],
    ['peer-crl-fil', 'peer-crl-file'],
  ])
    assert.equal(hintOf(`--${typed}=1`), `--${typed}: did you mean --${meant}?`);
  for (const typed of ['port', 'jon', 'auto-rpeiarx'])
    assert.equal(hintOf(`--${typed}`), undefined);
  assert.match(await logOf([], { ETCD_AUTO_REPIAR: '1' }), /did you mean ETCD_AUTO_REPAIR\?/);
  assert.match(await logOf(FILE, {}, 'snapshot_count: 1'), /did you mean snapshot-count\?/);
  assert.match(await logOf(FILE, {}, 'cert-file:'), /mean client-transport-security.cert-file\?/);
});

test("a failure from a site's own variable names it, and the way out", async () => {
  for (const [variable, value, args = [], file] of [
    ['ETCD_CERTS_DIR', '/missing'],
    ['ETCD_CERTS_DIR', '/missing', ['--listen-client-urls=http://127.0.0.1:1']],
    ['ETCD_CERTS_DIR', '/missing', FILE, 'name: a'],
    ['ETCD_BACKUP_RETENTION', '7'],
    ['ETCD_ADVERTISE_ADDRESS', '10.0.0.1'],
    ['ETCD_BACKUP_KEY_FILE', '/key'],
    ['ETCD_SNAPSHOT_INTERVAL', 'daily'],
  ]) {
    const { exitCode, words } = await tell(
      args,
      { [variable]: value, ETCD_AUTO_REPAIR: '1' },
      file,
    );
    assert.equal(exitCode, 1);
    assert.ok(words.includes(`"env -u ${variable} etcd"`), words);
    assert.equal(
      (
        await tell(
          args.filter((arg) => FILE.includes(arg)),
          {},
          file,
        )
      ).exitCode,
      undefined,
    );
  }
});

test('a later failure names the variable of an option that it spells in prose', () => {
  const error = withVariableAdvice('cannot join: invalid backup URL', ['backup-url', 'join']);
  assert.match(error, /"env -u ETCD_BACKUP_URL etcd"/);
});

test('an error from a flag blames no variable', async () => {
  for (const flag of ['--certs-dir=/missing', '--backup-key-file=k', '--heartbeat-interval=900'])
    assert.doesNotMatch((await tell([flag], { ETCD_AUTO_REPAIR: '1' })).words, /ETCD_/);
});

test('the retention may be a number in a file', async () => {
  const retentionOf = async (file) => (await tell(FILE, {}, file)).settings?.member.retention;
  assert.deepEqual(await retentionOf('auto-compaction-retention: 2'), {
    kind: 'periodic',
    periodMs: 7_200_000,
  });
  assert.deepEqual(
    await retentionOf('auto-compaction-mode: revision\nauto-compaction-retention: 1000'),
    { kind: 'revision', revisions: 1000 },
  );
});

test('a warning names the flags and variables that a file overrides', async () => {
  const args = [...FILE, '--data-dir=d', '--raft-read-timeout=9s'];
  const variables = { ETCD_NAME: 'b', ETCD_VERSION: '3', ETCD_CONFIG_FILE: 'f', ETCD_WAL_DIR: '' };
  assert.match(
    await logOf(args, variables, 'data-dir: a'),
    /warn ignoring --data-dir, ETCD_NAME beside/,
  );
  assert.doesNotMatch(await logOf(FILE, {}, 'name: a'), /ignoring/);
});

test('a flag without a key is not suggested as a key', async () => {
  assert.match(
    await logOf(FILE, {}, 'discovery-fallback: proxy'),
    /discovery-fallback was removed/,
  );
  for (const { name } of OPTIONS.filter(({ inFile }) => inFile === ''))
    assert.doesNotMatch(await logOf(FILE, {}, `${name}: a`), /did you mean/);
  assert.match(await logOf(FILE, {}, 'raft-read-timeout: 9s'), /is a command-line flag/);
});

test('an octal retention is refused, and another octal number gets a warning', async () => {
  const { exitCode, words } = await tell(FILE, {}, 'auto-compaction-retention: 010');
  assert.equal(exitCode, 1);
  assert.match(words, /010 is ambiguous.*write 10 or 8/);
  for (const value of ['"010"', '07', '09', '0', '10'])
    assert.doesNotMatch(await logOf(FILE, {}, `auto-compaction-retention: ${value}`), /ambiguous/);
  assert.match(await logOf(FILE, {}, 'max-wals: 010'), /warn max-wals: 010 is ambiguous/);
});

test('a second YAML document gets a warning, unless it is empty', async () => {
  assert.match(
    await logOf(FILE, {}, 'name: a\n---\nname: b'),
    /warn ignoring .* first YAML document/,
  );
  assert.doesNotMatch(await logOf(FILE, {}, '---\nname: a\n---\n# end\n'), /YAML document/);
});
