// Backup URLs and key files.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/harness/folders.js';
import { createNodeBackups } from './node-backups.js';

const { openStore, readKeys } = createNodeBackups();

test('an invalid backup URL is rejected with its cause', () => {
  for (const [url, message] of [
    ['/backups', /expected file:/],
    ['file://relative/path', /expected file:/],
    ['file:///a#b', /%23/],
    ['s3://', /expected file:/],
    ['s3://id:secret@bucket', /AWS_ACCESS_KEY_ID/],
    ['s3://127.0.0.1:9000/bucket', /endpoint=/],
    ['s3://bucket?endpoint=127.0.0.1', /endpoint=/],
    ['s3://bucket?regoin=a', /unknown parameter "regoin"/],
  ] as const) {
    assert.throws(() => openStore(url), message);
  }
});

test('a key file is read as editors and shells write it', (t) => {
  const path = join(temporaryFolder(t, 'keys'), 'keys');
  const read = (content: string | Buffer): Uint8Array[] => {
    writeFileSync(path, content);
    return readKeys(path);
  };
  assert.throws(() => readKeys(path), /cannot read backup key file/);
  const keys = [Buffer.alloc(32, 0xab), Buffer.alloc(32, 0xfe)];
  const text = `\ufeff# keys\r\n ${keys[0].toString('hex')} # current\r\n\r\n${keys[1].toString('base64')}`;
  for (const content of [
    text,
    Buffer.from(text, 'utf16le'),
    Buffer.from(text, 'utf16le').swap16(),
  ]) {
    assert.deepEqual(read(content), keys);
  }
  assert.throws(() => read('\n'), /has no key/);
  for (let length = 1; length < 130; length++) {
    if (length !== 64)
      assert.throws(() => read(`\n${'a'.repeat(length)}`), /line 2: expected 64 hex/);
  }
});
