// A small shop that keeps working while its processes and etcd's members fail. It needs @grpc/grpc-js.
//
//   etcdctl put shop/config/price 5
//   node examples/shop.mjs backend NAME   prices orders over HTTP, and packs them over gRPC
//   node examples/shop.mjs front NAME     accepts PUT /ORDER-ID, ships each order, and reports the total
//
// Start several of each. SIGTERM stops one without a failed request.
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { Client, put } from 'etcd-ts';

const [role, name = `${role}-${process.pid}`] = process.argv.slice(2);
const PACK = '/shop.Warehouse/Pack';
const PACK_TIMEOUT_MS = 9000;
const TTL_SECONDS = 5;

const stop = new AbortController();
process.once('SIGTERM', () => stop.abort());
process.once('SIGINT', () => stop.abort());
const stopped = once(stop.signal, 'abort');

// The spans of etcd become part of the trace of the HTTP request.
const trace = new AsyncLocalStorage();
const client = new Client({
  endpoints: process.env.ETCD_ENDPOINTS,
  metadata: () => ({ traceparent: trace.getStore() }),
});
const shop = client.within('shop/');
const pricing = shop.service('pricing');
const warehouse = shop.service('warehouse');

/** Serves the text that `respond` resolves with. */
async function listen(respond) {
  const server = createServer(async (request, response) => {
    try {
      const id = request.url.slice(1);
      const text = await trace.run(request.headers.traceparent, respond, id);
      // A connection that is kept alive would delay the shutdown.
      response.shouldKeepAlive &&= !stop.signal.aborted;
      response.end(text);
    } catch (error) {
      response.writeHead(503, { connection: 'close' }).end(String(error));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${server.address().port}`,
    close: promisify(server.close.bind(server)),
  };
}

/** Starts from the last good copy if etcd is down or a setting is invalid. */
async function loadConfig() {
  const path = `${name}.config.json`;
  const config = await shop.cache(
    { prefix: 'config/' },
    {
      parse(value, key) {
        if (!(value > 0)) throw new RangeError(`${key} must be a positive number`);
        return value;
      },
      waitForValid: true,
      fallback: readFileSync(path, { encoding: 'utf8', flag: 'a+' }),
      signal: stop.signal,
    },
  );
  const save = () => {
    writeFileSync(`${path}.tmp`, config.snapshot());
    renameSync(`${path}.tmp`, path);
  };
  config.onChange(save);
  save();
  return config;
}

async function backend() {
  const config = await loadConfig();
  const http = await listen(() => String(config.get('config/price')));
  const rpc = new grpc.Server();
  rpc.register(PACK, (_call, done) => done(null, name), Buffer.from, String, 'unary');
  const bind = promisify(rpc.bindAsync.bind(rpc));
  const port = await bind('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
  const limits = { timeoutMs: Infinity, signal: stop.signal };
  try {
    const registrations = await Promise.all([
      pricing.register(http.address, { ...limits, healthCheck: () => config.has('config/price') }),
      warehouse.register(`127.0.0.1:${port}`, limits),
    ]);
    console.log(`${name} is ready`);
    await stopped;
    await Promise.all(registrations.map((registration) => registration[Symbol.asyncDispose]()));
  } finally {
    await Promise.all([http.close(), promisify(rpc.tryShutdown.bind(rpc))()]);
  }
}

async function front() {
  const limits = { timeoutMs: Infinity, signal: stop.signal };
  const prices = await pricing.balancer(limits);
  const { target, channelOptions } = await warehouse.grpcResolver(grpc, limits);
  const packer = new grpc.Client(target, grpc.credentials.createInsecure(), channelOptions);
  const call = promisify(packer.makeUnaryRequest.bind(packer));
  const orders = shop.jobQueue('orders');

  async function accept(id) {
    const price = await prices.run(async ({ address }, signal) => {
      const response = await fetch(`http://${address}/${id}`, { signal });
      if (!response.ok) throw new Error(`${address} responded with ${response.status}`);
      return response.json();
    });
    // The ID makes it safe to send an order again.
    await orders.enqueue({ price }, { id });
    return String(price);
  }

  async function ship(job) {
    console.log(`${name} packs ${job.id}`);
    const limit = { deadline: Date.now() + PACK_TIMEOUT_MS };
    const packedBy = await call(PACK, Buffer.from, String, job.id, limit);
    const record = JSON.stringify({ ...job.data, packedBy, shippedBy: name });
    // A worker that has lost the job writes nothing.
    // biome-ignore lint/suspicious/noThenProperty: the name of a transaction's branch
    await job.ack({ then: [put(`shipped/${job.id}`, record)] });
  }

  async function report({ isHeld }) {
    const { signal } = stop;
    const count = await shop.kv.count({ prefix: 'shipped/' }, { signal });
    // biome-ignore lint/suspicious/noThenProperty: the name of a transaction's branch
    await shop.kv.txn({ if: [isHeld], then: [put('total', String(count))] }, { signal });
  }

  const http = await listen(accept);
  console.log(`${name} is ready at http://${http.address}`);
  const options = {
    ttlSeconds: TTL_SECONDS,
    signal: stop.signal,
    onError: (error) => console.log(`${name} continues after ${error}`),
  };
  await Promise.all([
    orders.work(ship, { concurrency: 10, ...options }),
    shop.schedule('report').run(report, { everyMs: 1000, ...options }),
    stopped.then(() => http.close()),
  ]);
  packer.close();
}

try {
  if (role === 'backend') await backend();
  else if (role === 'front') await front();
  else throw new Error('usage: node examples/shop.mjs backend|front NAME');
} catch (error) {
  if (error !== stop.signal.reason) throw error;
} finally {
  await client[Symbol.asyncDispose]();
}
