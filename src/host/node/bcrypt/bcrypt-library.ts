// The text of hash-wasm's bcrypt build. A bundle has it inlined instead (tools/build/build-bundles.mjs).

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

export const BCRYPT_LIBRARY: string = readFileSync(
  createRequire(import.meta.url).resolve('hash-wasm/dist/bcrypt.umd.min.js'),
  'utf8',
);
