// Compiles the program of every page as strict TypeScript, against the declarations that the package
// ships, in one run of the compiler. An error names the line of the page.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../harness/folders.js';
import { ROOT } from '../harness/oracles.js';
import { blocksOf } from './blocks.js';
import { MANUAL, ROOT_PAGES } from './pages.js';
import { isProgram } from './program.js';

const read = (name: string): string => readFileSync(join(ROOT, name), 'utf8');

/**
 * Every exported options type, and the calls whose options have no name, accept `undefined`.
 * `dataDir` does not, because an unset variable must not select an in-memory member.
 */
function optionsProgram(): string {
  const checks = read('docs/reference/API.md')
    .split(/^## /m)
    .flatMap((section) => {
      const library = /^`?(etcd-ts\/\w+)/.exec(section)?.[1];
      const names = [...section.matchAll(/^(?:interface|type) (\w+Options)\b/gm)];
      return names.map(([, name]) => `accepts<Omit<import('${library}').${name}, 'dataDir'>>();`);
    });
  assert.ok(checks.length >= 15, checks.join());
  return `
import { Client } from 'etcd-ts';
type Rejecting<T> = { [K in keyof T]-?: {} extends Pick<T, K> ? (Record<K, undefined> extends Pick<T, K> ? never : K) : never }[keyof T];
declare function accepts<T>(...rejecting: [Rejecting<T>] extends [never] ? [] : [Rejecting<T>]): void;
// @ts-expect-error: this type rejects undefined
accepts<{ limit?: number }>();
${checks.join('\n')}
const client = new Client({ endpoints: process.env.ENDPOINTS });
await client.kv.list({ from: 'a', to: undefined }, { limit: undefined });
await client.kv.txn({ if: undefined, then: [], else: undefined });
await client.kv.compact(1, { physical: undefined });
await client.rpc.kv.range({ key: 'a', rangeEnd: undefined, limit: undefined });
client.watchResponses({ key: 'a', startRevision: undefined });
const found = (await client.kv.list('a')).kvs[0];
new Response(found.value satisfies Uint8Array<ArrayBuffer>);
declare function decrypt(bytes: Uint8Array): Uint8Array | Buffer;
let bytes = found.value;
bytes = decrypt(bytes);
[found.keyBytes].push(decrypt(found.value as Buffer));
await client.kv.put('a', found.value, { lease: found.toJSON().lease });
await client.rpc.lease.leaseRevoke({ id: '7' });
declare const schemaParse: (data: unknown, parameters?: { path?: string[] }) => { size: number };
(await client.cache('a', { parse: schemaParse })).get('a')?.size satisfies number | undefined;
// @ts-expect-error: a vacancy has no value
for await (const leader of client.election('a').observe({ vacancies: true })) leader.text;
await client.service('a').register('b', { metadata: 'any JSON value' });
// @ts-expect-error: a type argument is enforced
await client.service<{ zone: string }>('a').register('b', { metadata: { zone: 1 } });
`;
}

/** Each block is on the lines that it has in the page. */
function programOf(page: string): string {
  const lines: string[] = [];
  for (const { line, text } of blocksOf(page).filter(isProgram)) {
    while (lines.length < line - 1) lines.push('');
    lines.push(...text.trimEnd().split('\n'));
  }
  return lines.join('\n');
}

function configuration(): object {
  const { exports } = JSON.parse(read('package.json'));
  const paths = Object.keys(exports)
    .filter((name) => exports[name].types !== undefined)
    .map((name) => [`etcd-ts${name.slice(1)}`, [join(ROOT, exports[name].types)]]);
  const compilerOptions = {
    ...{ strict: true, exactOptionalPropertyTypes: true, noEmit: true, skipLibCheck: true },
    ...{ target: 'es2022', module: 'nodenext', lib: ['es2023'], types: ['node'] },
    paths: Object.fromEntries(paths),
  };
  return { compilerOptions };
}

test('the programs of the manual compile as strict TypeScript', (t) => {
  execFileSync(process.execPath, [join(ROOT, 'tools', 'build', 'package-types.mjs')]);
  const folder = temporaryFolder(t, 'types');
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  const programs = [...ROOT_PAGES, ...MANUAL]
    .map((name) => [name.replaceAll('/', '-'), programOf(read(name))])
    .filter(([, text]) => text !== '');
  assert.ok(programs.length >= 10);
  for (const [name, text] of [...programs, ['options', optionsProgram()]])
    writeFileSync(join(folder, `${name}.mts`), text);
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(configuration()));
  const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const { status, stdout, stderr } = spawnSync(process.execPath, [tsc], {
    cwd: folder,
    encoding: 'utf8',
  });
  assert.equal(status, 0, stdout + stderr);
});
