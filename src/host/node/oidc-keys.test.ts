// --oidc-keys-file in the forms in which operators save it.

import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../test/harness/folders.js';
import { readKeysFile } from './oidc-keys.js';

test('a keys file is read, or refused with the cause', (t) => {
  const path = join(temporaryFolder(t, 'oidc'), 'keys');
  const read = (contents) => {
    writeFileSync(path, contents);
    return readKeysFile(path);
  };
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const pem = publicKey.export({ type: 'spki', format: 'pem' });
  const setOf = (key) => JSON.stringify({ keys: [key.export({ format: 'jwk' })] }, null, 1);
  for (const text of [pem, setOf(publicKey)]) {
    const utf16 = () => Buffer.from(`\ufeff${text}`, 'utf16le');
    for (const form of [`\ufeff${text}`, utf16(), utf16().swap16(), text.replace(/^/gm, '  ')])
      assert.deepEqual(read(form), read(text));
  }
  for (const [contents, cause] of [
    [privateKey.export({ type: 'pkcs8', format: 'pem' }), /has a private key.*-pubout/],
    [setOf(privateKey), /has a private key/],
    [setOf(publicKey).slice(0, -1), /is not valid JSON/],
    ['{"kty":"EC"}', /"keys"/],
    [pem.slice(0, 80), /damaged PEM block/],
    [pem.replace(/\n..../, '\n'), /block 1 is not a supported public key/],
    [' \n', /is empty/],
  ])
    assert.throws(() => read(contents), cause);
});
