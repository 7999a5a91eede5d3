// The parameters of s3:// URLs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { parseS3Url } from './s3-url.js';
import { SEED } from '../../../../test/harness/run-settings.js';

test('a mistyped parameter or a directory bucket is rejected with its cause', () => {
  for (const [url, message] of [
    ['s3://b?SSE=AES256', /unknown parameter "SSE"; use endpoint, region, addressing, sse,/],
    ['s3://b?sse=kms', /"sse" must be AES256 or aws:kms/],
    ['s3://b?sse', /"sse" must be/],
    ['s3://b?addressing=host', /"addressing" must be path or virtual/],
    ['s3://b?sse-kms-key-id=k', /"sse-kms-key-id" requires sse=aws:kms/],
    ['s3://b?sse=AES256&sse-bucket-key=true', /"sse-bucket-key" requires sse=aws:kms/],
    ['s3://b?sse=aws:kms&sse-bucket-key=yes', /must be true or false/],
    ['s3://b?sse=aws:kms&sse-kms-key-id=', /ID, ARN or alias/],
    ['s3://b?sse=aws:kms&sse-kms-key-id=a%0Ab', /ID, ARN or alias/],
    ['s3://b?region=a?sse=AES256', /separate parameters with &/],
    ['s3://b/prefix&sse=AES256', /start the parameters with \?/],
    ['s3://b?endpoint=http://host:port', /name the server/],
    ['s3://b--usw2-az1--x-s3/etcd', /b--usw2-az1--x-s3 is a directory bucket/],
    ['s3://point--usw2-az1--xa-s3', /use a general purpose bucket/],
  ] as const) {
    assert.throws(() => parseS3Url(new URL(url)), message, url);
  }
});

test('a prefix and a key ID survive URL encoding', () => {
  const folder = fc.string({ unit: 'grapheme', minLength: 1 }).filter((s) => !/\/|^\.+$/.test(s));
  const property = fc.property(folder, fc.stringMatching(/^[\w:/-]+$/), (name, keyId) => {
    const query = new URLSearchParams({ sse: 'aws:kms', 'sse-kms-key-id': keyId });
    const { prefix, encryption } = parseS3Url(
      new URL(`s3://b/${encodeURIComponent(name)}?${query}`),
    );
    assert.deepEqual([prefix, encryption.SSEKMSKeyId], [`${name}/`, keyId]);
  });
  fc.assert(property, { seed: SEED });
});
