// The connections of the Azure SDK. By itself it has no timeouts, looks up names in libuv's pool,
// which the WAL needs, and reads the proxy variables by other rules than the rest of etcd-ts.

import type { ClientRequest } from 'node:http';
import type { Agent, PipelineOptions } from '@azure/core-rest-pipeline';
import { clearTimeout, setTimeout } from '../real-timers.js';
import { type AgentLike, CONNECT_TIMEOUT_MS, IDLE_TIMEOUT_MS } from './proxy-agent.js';

export type Transport = Pick<PipelineOptions, 'agent' | 'proxyOptions'>;

/** The agent takes precedence. This only keeps the SDK from parsing the variables, which can throw. */
const UNUSED_PROXY = { host: 'http://unused.invalid', port: 80 };

export function transportOver(agent: AgentLike): Transport {
  const limited: AgentLike = {
    protocol: agent.protocol,
    defaultPort: agent.defaultPort,
    keepAlive: agent.keepAlive,
    addRequest(request, options) {
      limitWaits(request);
      agent.addRequest(request, options);
    },
    destroy: () => agent.destroy(),
  };
  // The SDK only passes the agent to `http.request`.
  return { agent: limited as unknown as Agent, proxyOptions: UNUSED_PROXY };
}

function limitWaits(request: ClientRequest): void {
  const fail = (message: string): void => {
    const error = Object.assign(new Error(message), { code: 'ETIMEDOUT' });
    // A request that still waits for its tunnel would not report the error of `destroy`.
    request.on('error', () => undefined).emit('error', error);
    request.destroy(error);
  };
  const timer = setTimeout(
    () => fail(`no connection to ${request.host} within ${CONNECT_TIMEOUT_MS / 1000} s`),
    CONNECT_TIMEOUT_MS,
  );
  const stopTimer = (): void => clearTimeout(timer);
  request.once('close', stopTimer).once('error', stopTimer);
  request.once('socket', (socket) =>
    socket.connecting ? socket.once('connect', stopTimer) : stopTimer(),
  );
  request.setTimeout(IDLE_TIMEOUT_MS, () =>
    fail(`no response from ${request.host} for ${IDLE_TIMEOUT_MS / 1000} s`),
  );
}
