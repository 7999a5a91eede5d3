// The log of rejected TLS connections.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggerTo } from '../base/log.js';
import { type SecurePortOptions, securePort } from './secure-port.js';

test('a client that retries with an expired certificate is logged once', () => {
  const errors: unknown[] = [];
  const port = securePort({
    clock: { monotonicUs: () => 0 },
    log: loggerTo((_level, _message, fields) => errors.push(fields?.error)),
    endpoint: 'client',
  } as SecurePortOptions);
  const address = { kind: 'tcp', host: '127.0.0.1', port: 1 } as const;
  const peer = { address, local: address, certificate: undefined, secure: true };
  const error = (second: number): string =>
    `x509: certificate has expired or is not yet valid: current time 2030-01-01T00:00:0${second}Z is after 2020-01-01T00:00:00Z`;
  for (const second of [1, 2]) port.refused(peer, error(second));
  assert.deepEqual(errors, [error(1)]);
});
