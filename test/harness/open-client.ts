// A client of the library that is closed with the test.

import type { TestContext } from 'node:test';
import { Client } from '../../src/client/client.js';

export function openClient(
  t: TestContext,
  options: ConstructorParameters<typeof Client>[0],
): Client {
  const client = new Client(options);
  t.after(() => client.close());
  return client;
}

export function clientOf(t: TestContext, member: { readonly clientUrl: string }): Client {
  return openClient(t, { endpoints: member.clientUrl });
}
