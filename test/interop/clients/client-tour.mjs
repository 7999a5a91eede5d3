// Exercises the API that `etcd-ts/client` and `etcd-ts/web` share. It has no imports, so that it
// runs unchanged in Node.js, Chromium, Bun and Deno.

function check(actual, expected) {
  const [got, wanted] = [actual, expected].map((each) => JSON.stringify(each));
  if (got !== wanted) throw new Error(`expected ${wanted}, got ${got}`);
}

const failure = (promise) =>
  promise.then(
    () => ({}),
    (error) => error,
  );
const steps = (conditions, then) => ({ if: conditions, then });
const firstOf = async (iterable) => {
  for await (const item of iterable) return item;
};

async function keys({ compare, get, missing, put, txn }, { kv }) {
  check(String(await kv.increment('n', 2n ** 60n)), String(2n ** 60n));
  check(String(await kv.increment('n', -(2n ** 60n))), '0');
  await kv.delete('n');
  const bytes = Uint8Array.from({ length: 300_000 }, (_, i) => i);
  await kv.put(bytes.subarray(200, 256), bytes);
  const [stored] = (await kv.delete({ prefix: '' }, { previous: true })).previous;
  check([stored.keyBytes[55], stored.value.join() === bytes.join()], [255, true]);
  await kv.put('a', '{"名":1}');
  const { revision } = await kv.put('b', '');
  check((await kv.get('a')).json(), { 名: 1 });
  const keysWith = async (options) =>
    (await kv.list({ prefix: '' }, options)).kvs.map(({ key }) => key);
  check(await keysWith({ descending: true }), ['b', 'a']);
  check(await keysWith({ minModRevision: revision }), ['b']);
  check(await keysWith({ maxCreateRevision: revision - 1 }), ['a']);
  const inner = txn(
    steps([missing('c'), compare('b', 'value', '=', '')], [put('c', '3'), get('c')]),
  );
  const outer = await kv.txn(steps([compare({ prefix: '' }, 'version', '=', 1)], [inner]));
  check([outer.results[0].results[1].text, outer.results[0].revision], ['3', outer.revision]);
  check((await failure(kv.put('n', 5))).name, 'TypeError');
  for (let i = 0; i < 11; i++) {
    await kv.txn(
      steps(
        [],
        Array.from({ length: 100 }, (_, j) => put(`many/${i}/${j}`, 'x')),
      ),
    );
  }
  let scanned = 0;
  for await (const batch of kv.scan({ prefix: 'many/' })) scanned += batch.length;
  check(scanned, 1100);
}

async function leases(_library, scope) {
  const { kv } = scope;
  await kv.put('a', '1', { ttlSeconds: 300 });
  await kv.put('a', '2', { ignoreLease: true });
  const { lease } = await kv.get('a');
  check((await firstOf(scope.keepAliveResponses(lease))).ttl, 300);
  const session = await scope.openSession();
  await kv.put('a', '', { ignoreValue: true, lease: session });
  check([(await kv.get('a')).text, (await kv.get('a')).lease === session.id], ['2', true]);
  check(await scope.leaseKeys(session), ['a']);
  await session.close();
  check([await kv.count('a'), session.signal.reason.reason], [0, 'sessionClosed']);
  check((await failure(kv.put('a', '', { lease: session }))).reason, 'leaseNotFound');
}

async function watches(_library, scope) {
  const { kv } = scope;
  const cache = await scope.cache({ prefix: 'c/' });
  const events = [];
  cache.onChange(({ type, kv }) => events.push(`${type} ${kv.key}`));
  const watch = scope.watch('c/a', { only: 'delete', previous: true });
  await watch.begun;
  await kv.put('c/a', '1');
  await kv.put('c/b', '2');
  await kv.delete('c/a');
  const { revision } = await kv.put('outside', '');
  check((await firstOf(watch)).events[0].previous.text, '1');
  await cache.sync();
  check(
    [cache.has('c/a'), cache.get('c/b').text, events],
    [false, '2', ['put c/a', 'put c/b', 'delete c/a']],
  );
  cache.close();
  await kv.compact(revision);
  for (const late of [
    () => kv.get('a', { revision: 1 }),
    () => firstOf(scope.watch('a', { fromRevision: 1 })),
  ]) {
    const error = await failure(late());
    check([error.reason, error.compactRevision], ['compacted', revision]);
  }
}

/** Use one endpoint: another member may not have applied the compaction yet. */
export async function tour(library, options, name) {
  const client = new library.Client({ timeoutMs: 60_000, ...options });
  try {
    for (const part of [keys, leases, watches])
      await part(library, client.within(`${name}/配置/${part.name}/`));
  } finally {
    client.close();
  }
  check((await failure(client.kv.get('a'))).reason, 'closed');
  return 'passed';
}
