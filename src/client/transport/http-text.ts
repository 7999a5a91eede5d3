// One HTTP GET to an endpoint, on a connection of its own.

import { fromUtf8 } from '../../base/bytes.js';
import type { Host } from '../../host/host.js';
import { HttpClient } from '../../rpc/http/http-client.js';
import type { Endpoint } from '../calls/endpoint.js';

export interface TextRequest {
  readonly target: string;
  readonly timeoutMs: number;
  readonly headers?: readonly (readonly [string, string])[];
  readonly body?: Uint8Array;
  readonly bodyBytesMax?: number;
}

const METRICS_BYTES_MAX = 32 * 1_048_576;

/** `done` receives the body, whatever the status. */
export function getText(
  host: Host,
  { address, authority, tls }: Endpoint,
  request: TextRequest & { readonly connectTimeoutMs: number },
  done: (result: string | Error) => void,
): void {
  const { target, timeoutMs, headers = [], body, bodyBytesMax = METRICS_BYTES_MAX } = request;
  const http = new HttpClient({
    ...host,
    connectTimeoutMs: request.connectTimeoutMs,
    tls: tls && (() => ({ ...tls, alpn: ['http/1.1'] })),
    idleConnectionsMax: 0,
  });
  http.request(
    {
      address,
      ...(tls && { serverName: authority }),
      method: 'GET',
      target,
      headers: [['Host', authority], ...headers],
      ...(body && { body }),
    },
    { timeoutMs, bodyBytesMax },
    (error, response) => done(error ?? (response ? fromUtf8(response.body) : '')),
  );
}
