// azblob:// URLs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { SEED } from '../../../../test/harness/run-settings.js';
import { parseAzureUrl } from './azure-url.js';

const parse = (text, env = {}) => parseAzureUrl(new URL(text), env);

test('the account comes from the URL or the environment, and names the endpoint', () => {
  const env = { AZURE_STORAGE_ACCOUNT: 'other' };
  assert.deepEqual(parse('azblob://my-backups//a/b?account=prod1', env), {
    account: 'prod1',
    endpoint: 'https://prod1.blob.core.windows.net',
    container: 'my-backups',
    prefix: 'a/b/',
  });
  assert.deepEqual(parse('azblob://abc?endpoint=http://127.0.0.1:10000/other/', env), {
    account: 'other',
    endpoint: 'http://127.0.0.1:10000/other',
    container: 'abc',
    prefix: '',
  });
});

test('an invalid URL is rejected with its cause, and without its secret', () => {
  for (const [url, message] of [
    ['azblob://abc', /name the storage account/],
    ['azblob://abc?account=evil.example/secret', /name the storage account/],
    ['azblob://prod:secret@abc', /AZURE_STORAGE_KEY/],
    ['azblob://abc?account=prod&sv=1&sig=secret', /AZURE_STORAGE_SAS_TOKEN/],
    ['azblob://prod@abc', /expected azblob:/],
    ['azblob://prod.blob.core.windows.net/abc', /expected azblob:/],
    ['azblob://abc:10000?account=prod', /expected azblob:/],
    ['azblob://ab?account=prod', /3 to 63/],
    ['azblob://abc/p&account=prod', /start the parameters with \?/],
    ['azblob://abc?account=prod&key=secret', /unknown parameter "key"/],
    ['azblob://abc?account=prod&endpoint=https://host?sig=secret', /contains \?/],
    ['azblob://abc?account=prod&endpoint=host', /"endpoint" must be/],
    ['azblob://abc?account=prod&endpoint=ftp://host', /"endpoint" must be/],
    ['azblob://abc?account=prod&endpoint=https://a:secret@host', /"endpoint" must be/],
    ['azblob://abc/a%5Cb?account=prod', /backslash/],
    ['azblob://abc/a.?account=prod', /ends with a dot/],
    ['azblob://abc/a?account=prod#b', /%23/],
  ]) {
    assert.throws(
      () => parse(url),
      (error) => message.test(error.message) && !error.message.includes('secret'),
      url,
    );
  }
});

test('any accepted prefix survives percent-encoding', () => {
  const folder = fc.string({ unit: 'grapheme', minLength: 1 }).filter((s) => !/[/\\]|\.$/.test(s));
  const property = fc.property(fc.array(folder), (folders) => {
    const path = folders.map(encodeURIComponent).join('/');
    const { prefix } = parse(`azblob://abc/${path}?account=prod`);
    assert.equal(prefix, folders.map((each) => `${each}/`).join(''));
  });
  fc.assert(property, { seed: SEED });
});
