// `client.cache` with `parse`.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { scenario } from './client-scenario.js';
import { del, put } from '../../src/client/client.js';

const parse = (value) => (value >= 0 ? value : assert.fail('negative'));

scenario('a warning names an asynchronous parse function', 1, async (_cluster, client) => {
  const warn = mock.method(process, 'emitWarning', () => {});
  await client.kv.put('k', '1');
  await client.cache('k', { parse: async (value) => value });
  const messages = warn.mock.calls.map((call) => call.arguments[0]);
  warn.mock.restore();
  assert.match(messages.join(), /options.parse must be synchronous/);
});

scenario(
  'a cache keeps the last valid value, and reports invalid ones',
  1,
  async (_cluster, client) => {
    await client.kv.put('a', '1');
    await client.kv.put('b', '{');
    const log = [];
    const onInvalid = ({ key, kv, error }) => log.push(`${key}=${kv} ${error.name}`);
    const cache = await client.cache({ prefix: '' }, { parse, onInvalid });
    cache.onChange(({ type, key, value, previous }) =>
      log.push(`${type} ${key} ${previous}>${value} of ${cache.size}`),
    );
    const change = async (...then) => {
      await client.kv.txn({ then });
      await cache.sync();
      return log.splice(0);
    };
    assert.deepEqual(await change(put('a', '-1')), ['b={ SyntaxError', 'a=-1 AssertionError']);
    assert.deepEqual(
      [cache.get('a'), cache.has('a'), cache.has('b'), cache.invalid.length],
      [1, true, false, 2],
    );
    assert.deepEqual([...cache], [{ key: 'a', value: 1, modRevision: 2 }]);
    assert.deepEqual(await change(put('a', '0'), del('b'), put('c', '3')), [
      'put a 1>0 of 2',
      'put c undefined>3 of 2',
    ]);
    assert.deepEqual([cache.invalid, cache.revision], [[], 5]);
    assert.deepEqual(await change(del('a')), ['delete a 0>undefined of 1']);
    assert.equal(cache.get('a'), undefined);
    await cache[Symbol.asyncDispose]();
    for (const read of [() => cache.get('c'), () => cache.size, () => cache.invalid])
      assert.throws(read, { reason: 'closed' });

    for (const [format, value] of Object.entries({
      json: 3,
      text: '3',
      bytes: Uint8Array.of(51),
    })) {
      using other = await client.cache('c', { format, parse: (...given) => given });
      assert.deepEqual(other.get('c'), [value, 'c']);
    }
    await client.cache('c', { parse: () => Promise.reject(new Error('late')), onInvalid });
    assert.deepEqual(log, ['c=3 TypeError']);
    await assert.rejects(client.cache('c', { onInvalid }), /options.parse must be a function/);
  },
);

scenario('a protobuf decoder does not receive the key as a length', 1, async (_cluster, client) => {
  // The signature and the bounds of the decoders that ts-proto and protobuf.js generate.
  const Message = {
    decode(input, length) {
      const reader = { pos: 0, len: input.length };
      const end = length === undefined ? reader.len : reader.pos + length;
      return reader.pos < end ? { limit: input[1] } : {};
    },
  };
  const withKey = (bytes, key) => ({ [key]: bytes[1] });
  await client.kv.put('k', Uint8Array.of(8, 42));
  const parsedBy = async (parse) => (await client.cache('k', { format: 'bytes', parse })).get('k');
  const warn = mock.method(process, 'emitWarning', () => {});
  assert.deepEqual(await parsedBy(Message.decode), { limit: 42 });
  assert.deepEqual(await parsedBy(withKey), { k: 42 });
  assert.equal(warn.mock.callCount(), 0);
  await parsedBy(Message.decode.bind(Message));
  assert.match(warn.mock.calls[0].arguments[0], /receives the key as its second argument/);
  warn.mock.restore();
});
