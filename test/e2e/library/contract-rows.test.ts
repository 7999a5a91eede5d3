// Every method in the API reference has a row in the contract's table.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../harness/oracles.js';
import {
  CORE_CALLS,
  CORE_HANDLES,
  GRPC_CALLS,
  GRPC_HANDLES,
  SYNCHRONOUS,
  WEB_CALLS,
} from './contract-rows.js';

test('every public method has a row', () => {
  const [page] = readFileSync(join(ROOT, 'docs/reference/API.md'), 'utf8').split(
    '\n## etcd-ts/embed',
  );
  const calls = { ...CORE_CALLS, ...GRPC_CALLS, ...WEB_CALLS };
  const rows = { ...calls, ...CORE_HANDLES, ...GRPC_HANDLES };
  let count = 0;
  for (const [, declared, body] of page.matchAll(/^(?:class|interface) (\w+)(.*?)^}/gms)) {
    // Transports implement this type, and applications do not call it.
    if (declared === 'ClientPort') continue;
    const type = declared.replace(/^(Core)?Scope$/, 'Client');
    for (const [line, method] of body.matchAll(/^ {2}(\w+)[(<].*/gm)) {
      const name = `${type}.${method}`;
      if (/options\??:/.test(line)) assert.ok(name in calls, `${name} needs a call row`);
      else if (/Promise|Async|=>/.test(line)) assert.ok(name in rows, `${name} needs a row`);
      else assert.ok(name in rows || SYNCHRONOUS[type]?.split(' ').includes(method), name);
      count++;
    }
  }
  assert.ok(count > 150, `found only ${count} methods`);
});
