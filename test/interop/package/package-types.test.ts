// The tarballs' manifests and type declarations, checked by publint, attw and strict consumers.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { emptyProject, npmInstall, run, tarball } from '../../harness/installed-package.js';
import { METHOD_TABLES } from '../../../src/wire/gen/methods.js';
import { ROOT } from '../../harness/oracles.js';

const MODULES = join(ROOT, 'node_modules');

const TYPED = `
import { Client, type KeyValue, get, missing, put } from 'etcd-ts/client';
import { type EtcdOptions, startCluster, startEtcd } from 'etcd-ts/embed';
import { EtcdError } from 'etcd-ts';
import { Raft } from 'etcd-ts/raft';
import type { Cache, Leadership, Member, ResponseWatch, WatchEvent, etcdserverpb } from 'etcd-ts';
import { Client as WebClient } from 'etcd-ts/web';
import { Client as OnlyClient } from 'etcd-ts-client';
import { Client as OnlyWebClient } from 'etcd-ts-client/web';
export const revisions = [new OnlyClient().kv.put('a', 'b'), new OnlyWebClient().kv.put('a', 'b')];
// @ts-expect-error: it needs a key
new OnlyClient().kv.get();
export type Named = [Leadership, Member, ResponseWatch, etcdserverpb.StatusResponse];
export async function portOf(): Promise<number | undefined> {
  await using client = new WebClient();
  using cache: Cache = await client.cache({ prefix: '' });
  cache.onChange(({ type, kv }) => {
    const key: KeyValue = kv;
    // @ts-expect-error: a deletion has no value
    kv.json();
    return type === 'put' ? kv.json<number>() : key.text;
  });
  cache.onChange((event: WatchEvent) => event.kv.key);
  return cache.get('server')?.json<{ port: number }>().port;
}
export const nameOf = (error: EtcdError): string => error.codeName;
// @ts-expect-error: it needs options
new Raft();
export async function serve(options: EtcdOptions): Promise<readonly string[]> {
  await using etcd = await startEtcd({ ...options, quotaBackendBytes: 1_000_000 });
  const client: Client = etcd.client;
  await main(client);
  // @ts-expect-error: it is a number
  await startCluster({ heartbeatIntervalMs: 'soon' });
  return etcd.endpoints;
}
export async function main(client: Client): Promise<string | undefined> {
  const steps = { if: [missing('a')], then: [put('a', '1')], else: [get('a')] } as const;
  const result = await client.kv.txn(steps);
  if (result.succeeded) return String(result.results[0].revision);
  const kv: KeyValue | undefined = result.results[0];
  // @ts-expect-error: there is no second result
  result.results[1];
  const { members } = await client.rpc.cluster.memberList({ linearizable: true });
  return kv?.text ?? members[0]?.name;
}
`;

/** With `declaration`, the compiler must be able to name the inferred result of every method. */
function wrappersOf(name: string): string {
  const methods = Object.entries(METHOD_TABLES).flatMap(([service, table]) =>
    Object.keys(table).map(
      (method) => `${service}_${method}() { return this.client.rpc.${service}.${method}(); }`,
    ),
  );
  return `import { Client } from '${name}';
    export class Wrapper {
      client = new Client();
      async first() { return (await this.client.rpc.kv.range()).kvs[0]; }
      ${methods.join('\n')}
    }`;
}

/** Only the first has @types/node. `typescript-api` is TypeScript 5, which still has node10. */
const CONSUMERS = [
  ['typescript', 'typed.ts --module nodenext --lib es2022 --types node'],
  ['typescript', 'typed.ts typed.cts --module node16'],
  ['typescript', 'typed.ts --module esnext --moduleResolution bundler'],
  ['typescript', 'typed.ts --module commonjs'],
  ['typescript-api', 'typed.ts --module commonjs --moduleResolution node10'],
] as const;

test('the packages have valid manifests and types', async (t) => {
  const project = emptyProject(t);
  const names = ['etcd-ts', 'etcd-ts-client'];
  npmInstall(names.map(tarball), project);
  for (const name of names) {
    await t.test(`publint ${name}`, () => {
      run(join(MODULES, '.bin', 'publint'), ['run', '--strict', tarball(name)], project);
    });
    await t.test(`attw ${name}`, () => {
      run(join(MODULES, '.bin', 'attw'), ['--no-definitely-typed', tarball(name)], project);
    });
  }
  for (const name of ['typed.ts', 'typed.cts']) writeFileSync(join(project, name), TYPED);
  const wrappers = names.map((name) => `${name}.ts`);
  for (const name of names) writeFileSync(join(project, `${name}.ts`), wrappersOf(name));
  for (const [compiler, flags] of CONSUMERS) {
    await t.test(`${compiler} ${flags}`, () => {
      const args = [
        '--strict',
        '--exactOptionalPropertyTypes',
        '--skipDefaultLibCheck',
        '--declaration',
        '--noEmit',
        ...wrappers,
      ];
      if (flags.includes('--types')) args.push('--typeRoots', join(MODULES, '@types'));
      run('node', [join(MODULES, compiler, 'bin', 'tsc'), ...args, ...flags.split(' ')], project);
    });
  }
});
