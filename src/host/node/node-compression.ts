// gzip of Node, for messages that fit in memory. What a peer sends is foreign: the limit holds
// while inflating, so that a small message cannot grow into gigabytes.

import { gunzipSync, gzipSync } from 'node:zlib';
import { isError } from '../../base/is-error.js';
import type { Compression, GunzipFailure } from '../host.js';
import { viewOf } from './node-crypto.js';

export const nodeCompression: Compression = {
  gzip: (bytes) => viewOf(gzipSync(bytes)),
  gunzip(bytes, limitBytes) {
    try {
      // zlib wants room for at least one byte; the length is what counts.
      const inflated = gunzipSync(bytes, { maxOutputLength: Math.max(1, limitBytes) });
      return inflated.length > limitBytes ? 'too-large' : viewOf(inflated);
    } catch (error) {
      return failureOf(error);
    }
  },
};

/** zlib's words, by what is wrong. Everything else that it says is about the deflated data. */
const FAILURES: readonly (readonly [RegExp, GunzipFailure])[] = [
  [/^unexpected end of file/, 'cut-off'],
  [/^incorrect (data|length) check/, 'bad-checksum'],
  [/^incorrect header check|^unknown compression method|header/, 'bad-header'],
];

function failureOf(error: unknown): GunzipFailure {
  if (isTooLarge(error)) return 'too-large';
  const words = isError(error) ? error.message : '';
  return FAILURES.find(([pattern]) => pattern.test(words))?.[1] ?? 'corrupt';
}

function isTooLarge(error: unknown): boolean {
  return isError(error) && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE';
}
