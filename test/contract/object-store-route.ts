// An HTTP relay to a local S3 or Azure server, which injects the faults of the object store contract.

import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { Fault, Target } from './object-store.js';

/** The status and the error code with which the service reports each fault. */
export type Responses = Partial<Record<Fault, readonly [number, string]>>;

const BRIEF: readonly Fault[] = ['throttled', 'reset', 'cut'];

export async function startRoute(
  t: TestContext,
  port: number,
  responses: Responses,
): Promise<Omit<Target, 'urlOf'> & { origin: string }> {
  let fault: Fault = 'none';
  let pending = 0;
  let connections = 0;
  const server = http.createServer(async (request, response) => {
    const body = await buffer(request).catch(() => undefined);
    const current = pending > 0 ? fault : 'none';
    if (current !== 'none') pending--;
    if (current === 'reset' || body === undefined) return void request.socket.resetAndDestroy();
    if (current === 'web page') return void response.end('<html><body>Sign in</body></html>');
    const [status, code] = responses[current] ?? [];
    if (status !== undefined) {
      response.writeHead(status, { 'content-type': 'application/xml', 'x-ms-error-code': code });
      return void response.end(`<Error><Code>${code}</Code><Message>Injected.</Message></Error>`);
    }
    const { method, headers, url: path } = request;
    const options = { host: '127.0.0.1', port, method, path, headers };
    const forwarded = http.request(options, async (reply) => {
      const bytes = await buffer(reply);
      // The server's keep-alive is not the relay's.
      const { connection, 'keep-alive': keepAlive, ...kept } = reply.headers;
      response.writeHead(reply.statusCode ?? 0, kept);
      if (current !== 'cut') response.end(bytes);
      else response.write(bytes.subarray(0, bytes.length / 2), () => response.destroy());
    });
    forwarded.on('error', () => response.destroy()).end(body);
  });
  server.keepAliveTimeout = 60_000;
  server.on('connection', () => connections++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    inject(next) {
      fault = next;
      pending = BRIEF.includes(next) ? 2 : Number.POSITIVE_INFINITY;
    },
    network: { connections: () => connections, pendingFaults: () => pending },
  };
}
