// Account keys and SAS tokens as operators paste them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readAzureSecret } from './azure-secret.js';

const SIG = `sig=${encodeURIComponent(`se+/cret${'a'.repeat(35)}=`)}`;
const TOKEN = `sv=2026-04-06&sp=rl&se=2030-01-02T03%3A04%3A05Z&${SIG}`;
const read = (text) => readAzureSecret({ AZURE_STORAGE_SAS_TOKEN: text });

test('every usual form of a token gives the same query', () => {
  for (const text of [
    TOKEN,
    ` ?${TOKEN}\r\n`,
    `"${TOKEN}"`,
    `'?${TOKEN}'`,
    TOKEN.replace(/.{40}/g, '$&\n'),
    `https://mine.blob.core.windows.net/backups?${TOKEN}`,
    `BlobEndpoint=https://mine/;SharedAccessSignature=${TOKEN}`,
    `SharedAccessSignature=?${TOKEN};BlobEndpoint=https://mine/`,
    TOKEN.replaceAll('&', '&amp;'),
    TOKEN.replaceAll('&', '\\u0026'),
    decodeURIComponent(TOKEN),
    encodeURIComponent(TOKEN),
    encodeURI(TOKEN),
  ])
    assert.equal(read(text).query, TOKEN, text);
});

test('an incomplete token is named, and not quoted', () => {
  for (const [text, expected] of [
    ['sv=2026-04-06', /has no signature/],
    ['secret==', /has no signature/],
    [TOKEN.slice(0, -5), /malformed signature/],
    [`${TOKEN}x`, /malformed signature/],
    [TOKEN.slice(1), /lacks its version/],
  ]) {
    assert.match(read(text).message, expected);
    assert.doesNotMatch(read(text).message, /cret/);
  }
});

test('a key has precedence, and must be one', () => {
  const withKey = (key) =>
    readAzureSecret({ AZURE_STORAGE_KEY: key, AZURE_STORAGE_SAS_TOKEN: TOKEN });
  assert.deepEqual(withKey('"a+/b=="\n'), { kind: 'key', key: 'a+/b==' });
  assert.equal(withKey('\n').kind, 'sas');
  for (const text of [TOKEN, 'AccountName=mine;AccountKey=a+/b=='])
    assert.match(withKey(text).message, /is not an account key/);
  assert.equal(readAzureSecret({}), undefined);
});

test('a token is valid while it and its delegation key are', () => {
  const validity = (fields) => read(`sv=1&${fields}&${SIG}`).validity;
  const [first, second, third] = [1, 2, 3].map((day) => Date.UTC(2030, 0, day));
  assert.deepEqual(validity('se=2030-01-03'), { startMs: 0, endMs: third });
  assert.deepEqual(validity('st=2030-01-01T02:00+02:00&se=2030-01-03'), {
    startMs: first,
    endMs: third,
  });
  assert.deepEqual(validity('st=2029-01-01&skt=2030-01-01&se=2030-01-03&ske=2030-01-02'), {
    startMs: first,
    endMs: second,
  });
  assert.equal(validity('si=policy'), undefined);
});
