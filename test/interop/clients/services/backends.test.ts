// The balancer and the gRPC resolver on etcd-ts and on Go etcd, while backend processes are killed and
// frozen. GRPC_JS selects other copies of @grpc/grpc-js, as paths separated by commas.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { OUR_ETCD, startServer } from '../../../harness/built-server.js';
import { eventually, until } from '../../../harness/eventually.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { openClient } from '../../../harness/open-client.js';

const BACKEND = fileURLToPath(new URL('backend.js', import.meta.url));
const MODULES = process.env.GRPC_JS?.split(',') ?? ['@grpc/grpc-js', 'grpc-js-1.13'];
const PATIENCE_MS = 60_000;
const require = createRequire(import.meta.url);

async function startEtcd(t, binary) {
  const member = await startServer(t, { binary });
  const client = openClient(t, { endpoints: member.clientUrl, timeoutMs: PATIENCE_MS });
  const startBackend = async (name, port = 0) => {
    const child = spawn(process.execPath, [BACKEND, member.clientUrl, name, String(port)], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    t.after(() => child.kill('SIGKILL'));
    const exit = once(child, 'exit');
    const [line] = await Promise.race([once(child.stdout, 'data'), exit]);
    assert.ok(Buffer.isBuffer(line), `${name} exited`);
    return { port: Number(line), signal: (signal) => child.kill(signal), exit };
  };
  return { member, scope: client.within('team/'), startBackend };
}

/** `call` resolves with the name of the backend that responded. */
function grpcClient(t, grpc, resolver, options = {}) {
  const client = new grpc.Client(resolver.target, grpc.credentials.createInsecure(), {
    ...resolver.channelOptions,
    ...options,
  });
  t.after(() => client.close());
  const call = (timeoutMs = PATIENCE_MS) =>
    new Promise((resolve, reject) => {
      const limits = { deadline: Date.now() + timeoutMs };
      const done = (error, name) => (error ? reject(error) : resolve(name));
      client.makeUnaryRequest('/test.Backend/Name', Buffer.from, String, 'request', limits, done);
    });
  return { call, channel: client.getChannel() };
}

/** Calls until twelve requests in a row reach exactly these backends. Any failed request rejects. */
async function untilServedBy(names, callers) {
  const served = async (call) => {
    const responses = await Promise.all(Array.from({ length: 12 }, () => call()));
    return [...new Set(responses)].sort().join('') === names;
  };
  await Promise.all(callers.map((call) => until(() => served(call))));
}

async function checkFaults(t, binary) {
  const { member, scope, startBackend } = await startEtcd(t, binary);
  const [a, b, c] = await Promise.all([...'abc'].map((name) => startBackend(name)));
  using balancer = await scope.service('http').balancer({ hedgeAfterMs: 1000, ejectMs: 500 });
  const get = async ({ address }, signal) => (await fetch(`http://${address}`, { signal })).text();
  const callers = [() => balancer.run(get)];
  for (const name of MODULES) {
    const resolver = await scope.service('grpc').grpcResolver(require(name));
    callers.push(grpcClient(t, require(name), resolver).call);
  }
  const after = (fault, names) => Promise.all([untilServedBy(names, callers), fault()]);

  await untilServedBy('abc', callers);
  await after(() => a.signal('SIGKILL'), 'bc');
  await after(() => b.signal('SIGSTOP'), 'c');
  await untilServedBy('c', callers);
  await after(() => b.signal('SIGCONT'), 'bc');
  await member.kill9();
  await after(() => c.signal('SIGKILL'), 'b');
  await member.start();
  await after(() => startBackend('d'), 'bd');
}

async function checkResolver(t, grpc) {
  const { scope, startBackend } = await startEtcd(t, OUR_ETCD);
  const service = scope.service('grpc');
  using resolver = await service.grpcResolver(grpc);
  const { call, channel } = grpcClient(t, grpc, resolver, { 'grpc.client_idle_timeout_ms': 1000 });
  await assert.rejects(call(100), { code: grpc.status.DEADLINE_EXCEEDED });
  const [name, first] = await Promise.all([call(), startBackend('a')]);
  assert.equal(name, 'a');

  first.signal('SIGKILL');
  await first.exit;
  // A resolver that loops while its backend is dead never lets this call end.
  await assert.rejects(call(), { code: grpc.status.UNAVAILABLE });
  await startBackend('b', first.port);
  assert.equal(await eventually(call), 'b');

  await until(() => channel.getConnectivityState(false) === grpc.connectivityState.IDLE);
  await service.register('no port');
  await scope.kv.put('grpc/by-name', JSON.stringify({ Addr: `localhost:${first.port}` }));
  const added = await startBackend('c');
  await untilServedBy('bc', [call]);

  const pickFirst = JSON.stringify({ loadBalancingConfig: [{ pick_first: {} }] });
  const own = grpcClient(t, grpc, resolver, { 'grpc.service_config': pickFirst });
  assert.equal(new Set(await Promise.all([own.call(), own.call(), own.call()])).size, 1);
  await scope.kv.put(`grpc/127.0.0.1:${added.port}`, 'not an instance');
  await untilServedBy('b', [call]);
}

describe('services', { concurrency: 2 }, () => {
  test('no request fails while a backend lives, on etcd-ts', (t) => checkFaults(t, OUR_ETCD));
  test('no request fails while a backend lives, on Go etcd', { skip }, (t) =>
    checkFaults(t, GO_ETCD),
  );
  for (const name of MODULES) {
    const { version } = require(`${name}/package.json`);
    test(`grpc-js ${version} follows empty, dead and changed lists`, (t) =>
      checkResolver(t, require(name)));
  }
});
