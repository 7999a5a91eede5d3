// A log file that makes room for itself, and one that is moved away by others.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { LogFile } from './log-file.js';
import { LogRotation, type RotationSettings } from './log-rotation.js';

const MEBIBYTE = 1024 * 1024;
const DAY_MS = 86_400_000;
const START_MS = Date.parse('2026-11-21T05:48:19Z');
const ALL: RotationSettings = {
  ...{ mebibytesMax: 1, daysMax: 0, filesMax: 0, isLocalTime: false, isCompressed: false },
};

function folderOf(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-log-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Six lines of half a file each, a day apart. */
function writeSix(folder: string, settings: Partial<RotationSettings>): string[] {
  let nowMs = START_MS;
  const path = join(folder, 'etcd.log');
  const file = new LogFile(path, new LogRotation(path, { ...ALL, ...settings }, () => nowMs));
  for (const letter of 'abcdef') {
    file.write(`${letter.repeat(MEBIBYTE / 2 - 1)}\n`);
    nowMs += DAY_MS;
  }
  return readdirSync(folder);
}

test('a full file is renamed, and nothing is lost', (t) => {
  const folder = folderOf(t);
  const names = writeSix(folder, {});
  const [first = '', second = '', last = ''] = names;
  assert.deepEqual(names, [
    'etcd-2026-11-23T05-48-19.000.log',
    'etcd-2026-11-25T05-48-19.000.log',
    'etcd.log',
  ]);
  const letters = [first, second, last].map((name) => {
    const text = readFileSync(join(folder, name), 'utf8');
    return [...new Set(text)].join('').replaceAll('\n', '');
  });
  assert.deepEqual(letters, ['ab', 'cd', 'ef']);
});

test('old ones go by number and by age', (t) => {
  const latest = ['etcd-2026-11-25T05-48-19.000.log', 'etcd.log'];
  assert.deepEqual(writeSix(folderOf(t), { filesMax: 1 }), latest);
  assert.deepEqual(writeSix(folderOf(t), { daysMax: 1 }), latest);
});

test('old ones are compressed', async (t) => {
  const folder = folderOf(t);
  const changes = watch(folder);
  t.after(() => changes.close());
  writeSix(folder, { isCompressed: true });
  const isDone = (): boolean =>
    readdirSync(folder).filter((name) => name.endsWith('.log.gz')).length === 2 &&
    readdirSync(folder).length === 3;
  while (!isDone()) await once(changes, 'change');
  const text = gunzipSync(readFileSync(join(folder, 'etcd-2026-11-23T05-48-19.000.log.gz')));
  assert.equal(text.length, MEBIBYTE);
});

test('a file that was moved away is begun anew when asked', (t) => {
  const folder = folderOf(t);
  const path = join(folder, 'etcd.log');
  const file = new LogFile(path);
  file.write('one\n');
  renameSync(path, `${path}.1`);
  file.write('two\n');
  file.reopen();
  file.write('three\n');
  assert.equal(readFileSync(`${path}.1`, 'utf8'), 'one\ntwo\n');
  assert.equal(readFileSync(path, 'utf8'), 'three\n');
});

test('a log whose folder was removed goes on', (t) => {
  const folder = join(folderOf(t), 'logs');
  const path = join(folder, 'etcd.log');
  const file = new LogFile(path, new LogRotation(path, ALL, () => START_MS));
  rmSync(folder, { recursive: true });
  // Nothing can be opened there.
  file.reopen();
  file.write(`${'a'.repeat(MEBIBYTE - 1)}\n`);
  file.write('b\n');
  assert.deepEqual(readdirSync(folder), ['etcd.log']);
  assert.equal(readFileSync(path, 'utf8'), 'b\n');
});
