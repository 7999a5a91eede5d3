// A way to a member on which answers are cut off, held up or changed.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import type { TestContext } from 'node:test';

export interface Passage {
  readonly bytesMax: number;
  readonly mayGoOn?: () => Promise<void>;
  readonly alter?: (bytes: Buffer) => void;
}

/** Passes on so many bytes of answers, and cuts the connection, or holds it until it may go on. */
export async function passSome(
  t: TestContext,
  port: number,
  { bytesMax, mayGoOn, alter }: Passage,
): Promise<string> {
  const server = net.createServer((client) => {
    const member = net.connect(port, '127.0.0.1');
    let passed = 0;
    for (const socket of [client, member]) socket.on('error', () => undefined);
    client.pipe(member);
    member.on('data', (bytes: Buffer) => {
      passed += bytes.length;
      alter?.(bytes);
      client.write(bytes);
      if (passed < bytesMax) return;
      if (mayGoOn !== undefined) {
        passed = Number.NEGATIVE_INFINITY;
        member.pause();
        mayGoOn().then(() => member.resume(), assert.fail);
        return;
      }
      client.destroy();
      member.destroy();
    });
    member.on('close', () => client.destroy());
    client.on('close', () => member.destroy());
  });
  t.after(() => server.close());
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  assert.ok(address !== null && typeof address === 'object');
  return `127.0.0.1:${address.port}`;
}
