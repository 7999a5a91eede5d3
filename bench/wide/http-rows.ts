// The rows of the JSON gateway and the v2 API. They measure the server.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { finished } from 'node:stream/promises';
import { fill, keyOf, PREFIX, repeat, VALUE_BYTES } from './data-sets.js';
import { type Row, rowsOf, type Workload } from './row.js';
import { type Server, warmUsageOf } from './stage.js';

type RequestOf = (index: number) => readonly [method: string, path: string, body?: string];

const CONNECTIONS = 50;
const STORED_KEYS = 1000;
const VALUE = 'v'.repeat(VALUE_BYTES);
const FORM = { 'content-type': 'application/x-www-form-urlencoded' };

async function send({ url }: Server, count: number, requestOf: RequestOf): Promise<void> {
  const agent = new Agent({ keepAlive: true });
  await repeat(count, CONNECTIONS, async (index) => {
    const [method, path, body] = requestOf(index);
    const headers = path.startsWith('/v2') ? FORM : {};
    const sent = request(url + path, { method, agent, headers }).end(body);
    const [response] = await once(sent, 'response');
    assert.ok(response.statusCode < 300, `${method} ${path}: HTTP ${response.statusCode}`);
    await finished(response.resume());
  });
  agent.destroy();
}

function gateway(path: string, fieldsOf: (index: number) => object): Workload {
  const requestOf: RequestOf = (index) => ['POST', `/v3/${path}`, JSON.stringify(fieldsOf(index))];
  return async (stage) => {
    const member = await stage.member();
    await fill(member.client, STORED_KEYS);
    return warmUsageOf(member, () => send(member, stage.size, requestOf));
  };
}

/** `storedOf` writes the keys that exist before the measurement. */
function v2(requestOf: RequestOf, storedOf: RequestOf = v2Set): Workload {
  return async (stage) => {
    const member = await stage.member({ flags: ['--enable-v2'] });
    await send(member, STORED_KEYS, storedOf);
    return warmUsageOf(member, () => send(member, stage.size, requestOf));
  };
}

const v2Set: RequestOf = (index) => ['PUT', `/v2/keys/app/${index}`, `value=${VALUE}`];
const v2SetNested: RequestOf = (index) => ['PUT', `/v2/keys/app/${index}/key`, `value=${VALUE}`];
const v2List: RequestOf = () => ['GET', '/v2/keys/app'];

export const HTTP_ROWS: readonly Row[] = [
  ...rowsOf(
    { interface: 'json-gateway', size: [2000, 'requests'] },
    {
      put: { run: gateway('kv/put', (index) => ({ key: btoa(keyOf(index)), value: btoa(VALUE) })) },
      get: { run: gateway('kv/range', (index) => ({ key: btoa(keyOf(index % STORED_KEYS)) })) },
      list: {
        run: gateway('kv/range', () => ({ key: btoa(PREFIX), range_end: btoa('\0') })),
        size: [50, 'lists of 1,000 keys'],
      },
    },
  ),
  ...rowsOf(
    {
      interface: 'v2',
      size: [2000, 'requests'],
      baseline: { name: 'etcd 3.5', programs: 'etcd 3.5' },
      target: 2,
    },
    {
      set: { run: v2(v2Set) },
      get: { run: v2((index) => ['GET', `/v2/keys/app/${index % STORED_KEYS}`]) },
      list: { run: v2(v2List), size: [20, 'lists of 1,000 keys'] },
      'list-directories': {
        run: v2(v2List, v2SetNested),
        size: [20, 'lists of 1,000 directories'],
      },
    },
  ),
];
