// Which results of reading a timeline's bases keep it from expiring.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import { BackupError } from '../host/object-store.js';
import { Envelope } from '../storage/archive/envelope.js';
import { findLocked } from './locked-timelines.js';

const crypto = createNodeCrypto();
const KEYS = { own: new Uint8Array(32), foreign: new Uint8Array(32).fill(1) };

function read(name, _offset, _sizeBytes, done) {
  const [kind] = name.split('.');
  if (kind in KEYS) done(new Envelope({ crypto, key: KEYS[kind] }, name).header);
  else done(new BackupError('failed', kind));
}

for (const [bases, expected] of [
  ['own', 0],
  ['plain', 0],
  ['foreign', 1],
  ['own foreign', 0],
  ['damaged missing', 0],
  ['damaged foreign damaged', 1],
  ['offline', 1],
  ['own denied', 0],
  ['own other', 'failed'],
]) {
  test(`the bases "${bases}" give ${expected}`, () => {
    const extentOf = (text) => ({
      timeline: {
        bases: text
          .split(' ')
          .map((kind) => ({ name: kind === 'plain' ? 'a.db' : `${kind}.db.enc` })),
      },
    });
    const source = { store: { read }, keyring: { crypto, keys: [KEYS.own] } };
    const results = [];
    findLocked(source, ['foreign', bases].map(extentOf), (result) =>
      results.push(result.message ?? result.length - 1),
    );
    assert.deepEqual(results, [expected]);
  });
}
