// The commands that print keys and values, on arbitrary bytes: byte for byte the output of Go's etcdctl,
// or of a reference here for a command that Go etcd lacks.

import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import fc from 'fast-check';
import { startServer } from '../../../harness/built-server.js';
import { GO_ETCDCTL, GO_ETCDUTL, skip } from '../../../harness/go-etcd.js';
import { byteStrings } from '../../../harness/inputs/byte-strings.js';
import { openClient } from '../../../harness/open-client.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { outputOf } from '../../../harness/program-output.js';
import { SEED } from '../../../harness/run-settings.js';

const [ETCDCTL, ETCDUTL] = [`${OUR_ETCD}ctl`, `${OUR_ETCD}utl`];
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Go and Node.js have different versions of Unicode, which can disagree on a new character. */
const isOldUnicode = (bytes: Buffer): boolean =>
  !/(?![€😀\ufffd])(?=[^\0-\u07ff])[\p{L}\p{M}\p{N}\p{P}\p{S}]/u.test(bytes.toString());

/** Some values are larger than any output buffer. */
function generatedPairs(): { key: Buffer; value: Buffer }[] {
  const bytes = byteStrings.filter(isOldUnicode);
  const pairs = fc.sample(fc.tuple(bytes, bytes), { seed: SEED, numRuns: 1500 });
  const byKey = new Map(pairs.map(([key, value]) => [`/${key.toString('latin1')}`, value]));
  return [...byKey].map(([key, value], index) => ({
    key: Buffer.from(key, 'latin1'),
    value:
      index % 200 === 7 ? Buffer.alloc(400 * index, Buffer.concat([value, Buffer.of(32)])) : value,
  }));
}

function run(program: string, ...args: string[]): string {
  return outputOf(program, args, { encoding: 'latin1' });
}

function assertSame(actual: string, expected: string, command: string): void {
  const [actualLines, expectedLines] = [actual.split('\n'), expected.split('\n')];
  for (const [at, line] of expectedLines.entries())
    assert.equal(actualLines[at], line, `line ${at + 1} of ${command}`);
  assert.equal(actualLines.length, expectedLines.length, command);
}

function jsonLines(records: readonly object[]): string {
  const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const lines = records.map((record) =>
    JSON.stringify(record).replace(UNPRINTABLE, (found) =>
      found.split('').map(escapeUnit).join(''),
    ),
  );
  return Buffer.from(`${lines.join('\n')}\n`).toString('latin1');
}

function field(name: string, bytes: Buffer): object {
  return isUtf8(bytes)
    ? { [name]: bytes.toString() }
    : { [`${name}_base64`]: bytes.toString('base64') };
}

test('commands print arbitrary bytes exactly', { skip }, async (t) => {
  const member = await startServer(t, { binary: OUR_ETCD });
  const { rpc } = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
  const written = generatedPairs();
  for (const pair of written) await rpc.kv.put(pair);
  const sorted = written.toSorted((a, b) => a.key.compare(b.key));
  const flags = [`--endpoints=${member.clientUrl}`, '--command-timeout=60s'];
  const ours = (line: string) => run(ETCDCTL, ...flags, ...line.split(' '));
  const go = (line: string) => run(GO_ETCDCTL, ...flags, ...line.split(' '));
  const snapshot = `${member.dataDir}.db`;

  await t.test('get', () => {
    for (const options of [
      '',
      ' --keys-only',
      ' --print-value-only',
      ' --hex',
      ' -w json',
      ' -w fields',
    ])
      assertSame(ours(`get --prefix /${options}`), go(`get --prefix /${options}`), `get${options}`);
  });

  await t.test('history and ls', () => {
    const quoted = go('get --prefix / -w fields --sort-by MODIFY').match(
      /(?<=^"(Key|Value)" : )[^\n]*/gm,
    );
    const textOf = (bytes: Buffer, at: number): string => {
      const text = bytes.toString();
      const isPlain = !/^"|\ufffd/.test(text) && text.search(UNPRINTABLE) < 0;
      return isPlain ? bytes.toString('latin1') : quoted[at];
    };
    const keyTexts = new Map(written.map(({ key }, at) => [key, textOf(key, 2 * at)]));
    const versions = written.map(
      ({ key, value }, at) =>
        `revision ${at + 2} PUT ${keyTexts.get(key)} ${textOf(value, 2 * at + 1)}\n`,
    );
    assertSame(ours('history --prefix /'), versions.join(''), 'history');
    assertSame(ours('ls -r /'), sorted.map(({ key }) => `${keyTexts.get(key)}\n`).join(''), 'ls');
    const hexKeys = go('get --prefix / --keys-only --hex').replaceAll('\n\n', '\n');
    assertSame(ours('ls -r / --hex'), hexKeys, 'ls --hex');
  });

  await t.test('export', () => {
    const expected = jsonLines([
      { format: 'etcd-ts-export', version: 1, revision: written.length + 1 },
      ...sorted.map(({ key, value }) => ({ ...field('key', key), ...field('value', value) })),
      { count: written.length },
    ]);
    assertSame(ours('export'), expected, 'export');
  });

  await t.test('snapshot save', () => {
    ours(`snapshot save ${snapshot}`);
    go(`snapshot save ${snapshot}.go`);
    assert.ok(readFileSync(snapshot).equals(readFileSync(`${snapshot}.go`)));
  });

  await t.test('snapshot status and etcdutl get', () => {
    const status = ['snapshot', 'status', snapshot, '-w', 'json'];
    assert.equal(run(ETCDUTL, ...status), run(GO_ETCDUTL, ...status));
    assertSame(run(ETCDUTL, 'get', snapshot, '--prefix', '/'), go('get --prefix /'), 'etcdutl get');
  });

  await t.test('snapshot restore and defrag', () => {
    const [ourHash, goHash] = [ETCDUTL, GO_ETCDUTL].map((etcdutl, at) => {
      const dataDir = `${member.dataDir}-${at}`;
      const bump = ['--bump-revision=10', '--mark-compacted'];
      run(etcdutl, 'snapshot', 'restore', snapshot, `--data-dir=${dataDir}`, ...bump);
      run(etcdutl, 'defrag', `--data-dir=${dataDir}`);
      return run(GO_ETCDUTL, 'hashkv', join(dataDir, 'member/snap/db'), '-w', 'json');
    });
    assert.equal(ourHash, goHash);
  });
});
