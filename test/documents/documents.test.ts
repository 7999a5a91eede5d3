// What the pages tell a reader to type works, and prints what they show. Each page is run by a
// process of its own (run-page.ts), blocks.ts says how.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import * as library from '../../src/client/client.js';
import { SERVICES } from '../../src/wire/gen/services.js';
import { findOracles, ROOT, skipWithout } from '../harness/oracles.js';
import { hasNamespaces } from '../harness/own-namespaces.js';
import { MINIO } from '../harness/s3-server.js';
import { blocksOf } from './blocks.js';
import { complaintsAboutText } from './command-words.js';
import { usesHosts } from './hosts.js';
import { MANUAL, pagesIn, SEQUENCES } from './pages.js';
import { CoreScope } from '../../src/client/core-scope.js';
import { Scope } from '../../src/client/scope.js';

const RUN = join(dirname(fileURLToPath(import.meta.url)), 'run-page.js');
/** They mostly wait for servers. */
const PAGES_AT_ONCE = 4;
const read = (name: string): string => readFileSync(join(ROOT, name), 'utf8');
const PAGES = [...pagesIn('.'), ...MANUAL];

const oracles = findOracles();
const skip = hasNamespaces() ? skipWithout(oracles) : 'namespaces cannot be made here';

describe('commands of the pages', { concurrency: PAGES_AT_ONCE, skip }, () => {
  const alone = PAGES.filter((name) => !SEQUENCES.flat().includes(name)).map((name) => [name]);
  const runs = [...SEQUENCES, ...alone].map((names) => ({ names, text: names.map(read).join('') }));
  const counted = runs.map((run) => ({ ...run, count: blocksOf(run.text).length }));
  // The longest first, so that none is left alone at the end.
  counted.sort((a, b) => b.count - a.count);
  for (const { names, text } of counted.filter(({ count }) => count > 0)) {
    // Importing MINIO has installed it, which a page cannot do in its network namespace.
    const skip = usesHosts(text) && MINIO === undefined && 'MinIO is not installed';
    test(names.join(', '), { skip }, async () => {
      const { stdout } = await promisify(execFile)(process.execPath, [RUN, ...names]);
      console.log(stdout.trimEnd());
    });
  }
});

test('commands between the blocks have flags that there are', () => {
  const complaints = PAGES.flatMap((name) =>
    complaintsAboutText(read(name)).map((complaint) => `${name}: ${complaint}`),
  );
  assert.deepEqual(complaints, []);
});

test('figures to alert on are there', () => {
  const [, figures = ''] = read('docs/operating/OPERATIONS.md').split('## What to alert on');
  const names = figures.match(/\b(?:etcd|grpc|nodejs)_[a-z_]+/g) ?? [];
  const page = read('docs/reference/METRICS.md');
  assert.ok(names.length > 5);
  assert.deepEqual(
    names.filter((name) => !page.includes(`\`${name}\``)),
    [],
  );
});

test('the page of the gateway names every route', () => {
  const page = read('docs/developing/JSON_GATEWAY.md');
  const paths = SERVICES.flatMap(({ methods }) => methods.flatMap(({ rest }) => rest));
  const missing = paths.filter((path) => !page.includes(`\`${path.replace('/v3/', '')}\``));
  assert.deepEqual(missing, []);
});

test('the page of the client library names everything that a program can use', () => {
  const page = PAGES.filter((name) => name.includes('CLIENT'))
    .map(read)
    .join('');
  const classes = [library.Client, Scope, CoreScope, library.EtcdError];
  const methods = classes.flatMap((each) => Object.getOwnPropertyNames(each.prototype));
  const names = [...Object.keys(library), ...methods].filter((name) => name !== 'constructor');
  const missing = names.filter((name) => !new RegExp(`\\b${name}\\b`).test(page));
  assert.deepEqual(missing, []);
});
