// Warnings about flag values that are accepted but have no effect.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../base/log.js';
import { OptionReader } from './option-reader.js';
import { startComplaint } from './validation.js';

function originsWarnedOf(cors) {
  const origins = [];
  const warn = (message, fields) => message.includes('--cors') && origins.push(fields.origin);
  const read = new OptionReader(new Map()).with('cors', cors);
  assert.equal(startComplaint(read, { ...silentLogger, warn }), undefined);
  return origins;
}

test('each --cors entry that no browser can match gets a warning', () => {
  const valid = [
    'https://app.test',
    'https://my_app-2.test:443',
    'http://127.0.0.1:8080',
    'http://localhost:*',
    'http://[fe80::1]:*',
    'chrome-extension://abcdef',
    'tauri://localhost',
    'safari-web-extension://3F2A-BB11',
  ];
  const unmatchable = [
    'https://*.test',
    'https://*.test:*',
    'http://*:8080',
    'http://:8080',
    'https://App.test',
    'https://bücher.test',
    'https://user@app.test',
    'https://app.test:443?query',
    'unix://app.test:80',
    'moz-extension://*',
  ];
  assert.deepEqual(originsWarnedOf([...valid, ...unmatchable].join()), unmatchable.sort());
  assert.deepEqual(originsWarnedOf('*'), []);
  assert.deepEqual(originsWarnedOf(''), []);
});
