// A store as people have it, for the pages of the console: a small shop in Kubernetes whose rollout
// went wrong, a Patroni cluster after a failover, services that announce themselves, feature flags.
//
// kubernetes.jsonl holds what kube-apiserver would write, in its order: objects of k8s.io/api
// v0.35.0 in their own protobuf.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../oracles.js';

interface Write {
  readonly key: string;
  /** In base64; undefined: it is deleted. */
  readonly value?: string;
}

function kubernetesWrites(): readonly Write[] {
  const text = readFileSync(join(ROOT, 'test/harness/browser/kubernetes.jsonl'), 'utf8');
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Write);
}

/** A call of the gateway, for whoever has only HTTP. */
export async function ask(
  clientUrl: string,
  path: string,
  request: object,
): Promise<Readonly<Record<string, unknown>>> {
  const body = JSON.stringify(request);
  const response = await fetch(`${clientUrl}/v3/${path}`, { method: 'POST', body });
  const answer = (await response.json()) as Readonly<Record<string, unknown>>;
  if (!response.ok) throw new Error(`${path}: ${String(answer.message)}`);
  return answer;
}

export function base64(text: string | Uint8Array): string {
  return Buffer.from(text).toString('base64');
}

export async function put(
  clientUrl: string,
  key: string | Uint8Array,
  value: string | Uint8Array | object,
  lease = '0',
): Promise<void> {
  const isBytes = typeof value === 'string' || value instanceof Uint8Array;
  const bytes = isBytes ? value : JSON.stringify(value);
  await ask(clientUrl, 'kv/put', { key: base64(key), value: base64(bytes), lease });
}

export async function remove(clientUrl: string, key: string): Promise<void> {
  await ask(clientUrl, 'kv/deleterange', { key: base64(key) });
}

export async function fillStore(clientUrl: string): Promise<void> {
  for (const { key, value } of kubernetesWrites()) {
    if (value === undefined) await ask(clientUrl, 'kv/deleterange', { key: base64(key) });
    else await ask(clientUrl, 'kv/put', { key: base64(key), value });
  }
  await fillPatroni(clientUrl);
  await fillServices(clientUrl);
  await fillFlags(clientUrl);
}

async function fillPatroni(clientUrl: string): Promise<void> {
  const at = (name: string): string => `/service/pg-main/${name}`;
  await put(clientUrl, at('initialize'), '7311042211893346342');
  const config = {
    ttl: 30,
    loop_wait: 10,
    retry_timeout: 10,
    maximum_lag_on_failover: 1_048_576,
    postgresql: { use_pg_rewind: true, parameters: { max_connections: 200 } },
  };
  await put(clientUrl, at('config'), config);
  const member = (name: string, role: string, timeline: number): Promise<void> =>
    put(clientUrl, at(`members/${name}`), {
      conn_url: `postgres://${name}.pg-main:5432/postgres`,
      api_url: `http://${name}.pg-main:8008/patroni`,
      state: 'running',
      role,
      version: '4.0.4',
      xlog_location: 67_419_024 + timeline * 4096,
      timeline,
    });
  for (const name of ['pg-0', 'pg-1', 'pg-2']) {
    await member(name, name === 'pg-0' ? 'primary' : 'replica', 3);
  }
  const { ID: lease } = await ask(clientUrl, 'lease/grant', { TTL: '3600', ID: '0' });
  await put(clientUrl, at('leader'), 'pg-0', String(lease));
  for (let i = 0; i < 5; i++) {
    await put(clientUrl, at('status'), {
      optime: 67_419_024 + i * 8192,
      slots: { pg_1: 67_419_024 },
    });
  }
  // pg-0 is lost, pg-1 takes over.
  await remove(clientUrl, at('leader'));
  await put(clientUrl, at('leader'), 'pg-1', String(lease));
  await member('pg-1', 'primary', 4);
  await member('pg-0', 'replica', 4);
  const history = [
    [3, 67_419_424, 'no recovery target specified', '2026-12-23T02:49:12+00:00', 'pg-1'],
  ];
  await put(clientUrl, at('history'), history);
  config.postgresql.parameters.max_connections = 300;
  await put(clientUrl, at('config'), config);
}

async function fillServices(clientUrl: string): Promise<void> {
  const { ID: lease } = await ask(clientUrl, 'lease/grant', { TTL: '45', ID: '0' });
  for (const [name, port] of Object.entries({ cart: 8081, payment: 8090, search: 9200 })) {
    for (const host of ['10.0.3.11', '10.0.3.12']) {
      const address = { Op: 0, Addr: `${host}:${port}`, Metadata: { zone: 'b' } };
      await put(clientUrl, `services/${name}/${host}:${port}`, address, String(lease));
    }
  }
}

async function fillFlags(clientUrl: string): Promise<void> {
  await put(clientUrl, 'flags/new-checkout', 'off');
  await put(clientUrl, 'flags/new-checkout', '10%');
  await put(clientUrl, 'flags/new-checkout', '50%');
  await put(clientUrl, 'flags/winter-banner', 'on');
  const limits = 'limits:\n  requests_per_second: 200\n  burst: 400\nexcept:\n  - 10.0.0.0/8\n';
  await put(clientUrl, 'flags/rate-limits.yaml', limits);
  await put(clientUrl, 'flags/rate-limits.yaml', limits.replace('200', '350'));
}
