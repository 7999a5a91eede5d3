// Forms and stored nodes keep every byte, and no input makes their parsers throw.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../host/prng.js';
import { newKeyValue } from '../../wire/gen/mvccpb.js';
import { V2Error } from './v2-errors.js';
import { decodeNode, encodeNode } from '../../wire/v2-node.js';
import { V2_PREFIX } from './v2-nodes.js';
import { parseForm, parseRequest } from './v2-request.js';

const prng = createPrng(1);
const randomText = (pieces: readonly string[]): string =>
  Array.from({ length: prng.below(12) }, () => pieces[prng.below(pieces.length)]).join('');
const BYTES = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte));

test('a value survives its form and its storage', () => {
  for (let run = 0; run < 2000; run++) {
    const value = randomText([...BYTES, 'f set 0 0\n', '%u0041']);
    const escaped = Buffer.from(value, 'latin1').toString('hex').replace(/../g, '%$&');
    assert.equal(parseForm([`value=${escaped}`, 'value=query']).get('value'), value);
    const node = {
      isDirectory: false,
      action: 'update',
      expirationMs: run,
      createdIndex: 7,
      value,
    };
    const kv = newKeyValue({ key: `${V2_PREFIX}/a`, value: encodeNode(node), modRevision: 9 });
    assert.deepEqual(decodeNode(kv), { ...node, path: '/a', modifiedIndex: 9, lease: 0n });
  }
});

test('any form is a request below the prefix or an error', () => {
  const outcomes = new Set();
  for (let run = 0; run < 5000; run++) {
    const fields = parseForm([
      randomText(['ttl=', 'wait=', 'prevIndex=', '&', '&', '1', '9999999', '%', '%u', '+', '=']),
    ]);
    const path = randomText(['/', '..', '.', 'a']);
    const request = fields instanceof V2Error ? fields : parseRequest('PUT', path, fields);
    outcomes.add(request.errorCode);
    if (request instanceof V2Error) continue;
    assert.match(request.path, /^(\/(?!\.\.?(\/|$))[^/]+)*$/);
    assert.ok(Number.isSafeInteger(request.prevIndex) && Number.isSafeInteger(request.ttl ?? 0));
  }
  assert.deepEqual([...outcomes].sort(), [202, 203, 209, 210, undefined]);
});
