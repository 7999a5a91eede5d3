// The rows of the gRPC API and of the two proxies. They measure the server or the proxy, mostly under
// etcd's benchmark tool.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createSecureContext } from 'node:tls';
import { Authority } from '../../test/harness/authority.js';
import { freePort } from '../../test/harness/member-process.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { put, runTool } from '../load/benchmark-tool.js';
import { dataSet, fill, keyOf, PREFIX, repeat, VALUE_BYTES } from './data-sets.js';
import { type Baseline, besideGo, type Row, rowsOf, type Workload } from './row.js';
import { type Server, type Stage, type Usage, usageOf, warmUsageOf } from './stage.js';

/** A server to measure, and the flags with which the benchmark tool reaches it. */
type Setup = (stage: Stage) => Promise<Server & { readonly flags?: readonly string[] }>;

const REQUESTS = [5000, 'requests'] as const;
const LISTS = [50, 'lists of 1,000 keys'] as const;
const STORED_KEYS = 1000;
const PUT = put(VALUE_BYTES);
const GET = ['range', keyOf(0)];
const LIST = ['range', PREFIX, '--prefix'];
const WATCH = ['watch', '--streams=10', '--watch-per-stream=10'];

function load(command: readonly string[], setup: Setup = plain()): Workload {
  return async (stage) => {
    const server = await setup(stage);
    const target = [`--endpoints=${server.url}`, ...(server.flags ?? [])];
    const workload = { command, connections: 10, clients: 50, total: stage.size };
    return warmUsageOf(server, () => runTool(target, workload));
  };
}

function plain(...flags: string[]): Setup {
  return async (stage) => {
    const member = await stage.member({ flags });
    await fill(member.client, STORED_KEYS);
    return member;
  };
}

const audited: Setup = (stage) => plain(`--audit-log=${stage.path('audit.log')}`)(stage);

function proxied(kind: 'gateway' | 'grpc-proxy'): Setup {
  return async (stage) => {
    const member = await stage.member({ binary: OUR_ETCD });
    await fill(member.client, STORED_KEYS);
    return stage.proxy(kind, member);
  };
}

/** `commands` of etcdctl give the user `app` its permissions. */
function authenticated(...commands: string[]): Setup {
  return async (stage) => {
    const member = await stage.member({ flags: ['--bcrypt-cost=4'] });
    const users = ['user add root:pw', 'user grant-role root root', 'user add app:pw'];
    for (const command of [...users, ...commands, 'auth enable'])
      await stage.etcdctl(member, ...command.split(' '));
    return { ...member, flags: ['--user=app:pw'] };
  };
}

const withRole = authenticated(
  'role add app',
  'role grant-permission app readwrite  --from-key',
  'user grant-role app app',
);
const withTenant = authenticated('tenant add shop', 'tenant add-user shop app');

/** HTTP has a port of its own. On a shared TLS port, Go etcd uses a slower gRPC server. */
async function tlsMember(stage: Stage, isMutual: boolean) {
  const authority = new Authority(stage.path('tls'));
  const extensions = ['subjectAltName=IP:127.0.0.1'];
  const { cert, key } = authority.issue('all', { subject: '/CN=bench', extensions });
  const { process } = await stage.member();
  const url = `https://127.0.0.1:${await freePort()}`;
  await process.stop();
  await process.start([
    `--listen-client-urls=${process.clientUrl},${url}`,
    `--listen-client-http-urls=http://127.0.0.1:${await freePort()}`,
    `--cert-file=${cert}`,
    `--key-file=${key}`,
    ...(isMutual ? [`--trusted-ca-file=${authority.cert}`, '--client-cert-auth'] : []),
  ]);
  const flags = [`--cacert=${authority.cert}`, `--cert=${cert}`, `--key=${key}`];
  return { url, pid: process.pid ?? 0, flags, files: [authority.cert, cert, key] };
}

function connections(isMutual: boolean): Workload {
  return async (stage) => {
    const server = await tlsMember(stage, isMutual);
    const [ca, cert, key] = server.files.map((path) => readFileSync(path));
    const secureContext = createSecureContext({ ca, cert, key });
    const port = Number(new URL(server.url).port);
    const open = async (): Promise<void> => {
      const socket = connect({ host: '127.0.0.1', port, secureContext, ALPNProtocols: ['h2'] });
      socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0');
      await once(socket, 'data');
      socket.destroy();
    };
    return warmUsageOf(server, () => repeat(stage.size, 10, open));
  };
}

async function compactVersions(stage: Stage): Promise<Usage> {
  const member = await stage.member();
  const { kv } = member.client;
  const round = async (): Promise<Usage> => {
    await repeat(stage.size, 100, () => kv.put('key', 'value'));
    const { revision } = await kv.put('key', 'value');
    return usageOf(member, () => kv.compact(revision, { physical: true }));
  };
  // The first round is the warm-up.
  await round();
  return round();
}

/** A raw stream, because the library asks for fragments, which Go etcd builds in quadratic time. */
async function catchUp(stage: Stage): Promise<Usage> {
  const member = await stage.member({ dataDir: (await dataSet(stage)).dataDir });
  return usageOf(member, async () => {
    let count = 0;
    const createRequest = { key: PREFIX, rangeEnd: '\0', startRevision: 1 };
    for await (const { events } of member.client.rpc.watch.watch({ createRequest })) {
      count += events.length;
      if (count === stage.size) return;
    }
  });
}

/** The keys differ only at their ends. */
function watchers(keyBytes: number): Workload {
  return async (stage) => {
    const member = await stage.member();
    const watch = (index: number): Promise<unknown> => {
      const key = String(index).padStart(keyBytes, 'k');
      return member.client.watchResponses({ key }).begun;
    };
    return usageOf(member, () => repeat(stage.size, 50, watch));
  };
}

async function increments(stage: Stage): Promise<Usage> {
  const member = await stage.member();
  return warmUsageOf(member, () => repeat(stage.size, 50, () => member.client.kv.increment('n')));
}

function besideItself(name: string, run: Workload): Baseline {
  return { name, programs: 'etcd-ts', run };
}

const NO_ACCOUNTING = plain('--traffic-accounting=false');

export const GRPC_ROWS: readonly Row[] = [
  ...rowsOf(
    { interface: 'grpc', size: REQUESTS },
    {
      put: { run: load(PUT) },
      'put-8KiB': { run: load(put(8192)), size: [1000, 'requests'] },
      get: { run: load(GET) },
      list: { run: load(LIST), size: LISTS },
      txn: { run: load(['txn-put', '--txn-ops=8', '--key-space-size=1000000']) },
      'lease-keepalive': { run: load(['lease-keepalive']) },
      watch: { run: load(WATCH), size: [500, 'puts to 100 watchers'] },
      'watch-catch-up': { run: catchUp, size: [20_000, 'events'], target: 1 },
      'watch-long-keys': {
        run: watchers(17_000),
        size: [200, 'keys of 17,000 B'],
        baseline: besideItself('keys of 16,000 B', watchers(16_000)),
        target: 1.5,
      },
      'compact-versions': { run: compactVersions, size: [1000, 'versions'], target: 1 },
      'put-tls': { run: load(PUT, (stage) => tlsMember(stage, true)) },
      'connect-tls': { run: connections(false), size: [200, 'connections'], target: 1.3 },
      'connect-mutual-tls': { run: connections(true), size: [200, 'connections'], target: 1.3 },
      'put-auth': { run: load(PUT, withRole) },
      'watch-auth': { run: load(WATCH, withRole), size: [500, 'puts to 100 watchers'] },
      increment: {
        run: increments,
        size: [100, 'increments of one key'],
        baseline: besideGo('STM', load(['stm', '--txn-wr-percent=100'])),
      },
      'put-tenant': {
        run: load(PUT, withTenant),
        baseline: besideGo('put with a role', load(PUT, withRole)),
      },
      'put-audit': {
        run: load(PUT, audited),
        baseline: besideItself('no audit log', load(PUT)),
        target: 1.5,
      },
      'put-accounting': {
        run: load(PUT),
        baseline: besideItself('no accounting', load(PUT, NO_ACCOUNTING)),
        target: 1.1,
      },
      'get-accounting': {
        run: load(GET),
        baseline: besideItself('no accounting', load(GET, NO_ACCOUNTING)),
        target: 1.1,
      },
    },
  ),
  ...rowsOf(
    { interface: 'tcp-gateway', size: REQUESTS },
    {
      get: { run: load(GET, proxied('gateway')), target: 1.5 },
      list: { run: load(LIST, proxied('gateway')), size: LISTS, target: 4 },
    },
  ),
  ...rowsOf(
    { interface: 'grpc-proxy', size: REQUESTS },
    {
      put: { run: load(PUT, proxied('grpc-proxy')) },
      get: { run: load(GET, proxied('grpc-proxy')) },
      list: { run: load(LIST, proxied('grpc-proxy')), size: LISTS },
      watch: { run: load(WATCH, proxied('grpc-proxy')), size: [500, 'puts to 100 watchers'] },
    },
  ),
];
