// The programs that move data keep every byte of it. SEED selects other inputs.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import fc from 'fast-check';
import { startServer } from '../../harness/built-server.js';
import { byteStrings } from '../../harness/inputs/byte-strings.js';
import { openClient } from '../../harness/open-client.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';
import { startProxy } from '../../harness/proxy-process.js';
import { SEED } from '../../harness/run-settings.js';

test('import, rollback and migrate', async (t) => {
  const [source, destination] = [await startServer(t), await startServer(t)];
  const [sourceKv, destinationKv] = [source, destination].map(
    ({ clientUrl }) => openClient(t, { endpoints: clientUrl, timeoutMs: 60_000 }).rpc.kv,
  );
  const etcdctl = (...args: string[]) =>
    outputOf(`${OUR_ETCD}ctl`, [
      `--endpoints=${source.clientUrl}`,
      '--command-timeout=60s',
      ...args,
    ]);
  const contents = async (kv) => {
    const { kvs } = await kv.range({ key: '/', rangeEnd: '0' });
    return new Map(kvs.map(({ key, value }) => [key, Buffer.from(value)]));
  };
  const pairs = fc.sample(fc.tuple(byteStrings, byteStrings), { seed: SEED, numRuns: 1500 });
  const expected = new Map(
    pairs.map(([key, value], at) => [
      `/${key.toString('latin1')}`,
      at % 5 === 0 ? Buffer.from(`${value}€`.repeat(at >> 3)) : value,
    ]),
  );
  const file = `${source.dataDir}.jsonl`;
  const field = (name: string, bytes: Buffer) =>
    Buffer.from(`${bytes}`).equals(bytes)
      ? { [name]: `${bytes}` }
      : { [`${name}_base64`]: bytes.toString('base64') };
  const lines = [...expected].map(([key, value]) =>
    JSON.stringify({ ...field('key', Buffer.from(key, 'latin1')), ...field('value', value) }),
  );
  writeFileSync(file, lines.join('\n'));
  assert.equal(etcdctl('import', file), `imported ${expected.size} keys\n`);
  assert.deepEqual(await contents(sourceKv), expected);

  const { header } = await sourceKv.range({ key: '/' });
  await sourceKv.deleteRange({ key: '/A', rangeEnd: '/a' });
  for (const [key] of [...expected].slice(0, 20)) {
    await sourceKv.put({ key, value: Buffer.from('changed') });
    await sourceKv.put({ key: `${key}\xffnew` });
  }
  etcdctl('rollback', '/', `--revision=${header.revision}`, '--yes');
  assert.deepEqual(await contents(sourceKv), expected);

  etcdctl('migrate', destination.clientUrl, '--prefix=/', '--once');
  assert.deepEqual(await contents(destinationKv), expected);
});

test('the TCP gateway, while some of its clients do not read', async (t) => {
  const echo = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket));
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  t.after(() => echo.close());
  const endpoints = [`127.0.0.1:${echo.address().port}`];
  const { url } = await startProxy(t, OUR_ETCD, { kind: 'gateway', endpoints });
  const clients = [1, 1000, 300_000, 12_000_000, 12_000_001, 12_000_002].map(async (size, at) => {
    const sent = createHash('shake128', { outputLength: size }).update(`${SEED} ${at}`).digest();
    const socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port) }).end(sent);
    // Meanwhile the socket buffers of a large transfer fill.
    await setTimeout(at % 2 ? 500 : 0);
    return (await buffer(socket)).equals(sent);
  });
  assert.deepEqual(await Promise.all(clients), Array(6).fill(true));
});
