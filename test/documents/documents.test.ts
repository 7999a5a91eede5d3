// The flags, metrics, routes and exports that the pages name match the code.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as library from '../../src/client/client.js';
import { SERVICES } from '../../src/wire/gen/services.js';
import { ROOT } from '../harness/oracles.js';
import { complaintsAboutText } from './command-words.js';
import { MANUAL, ROOT_PAGES } from './pages.js';
import { CoreScope } from '../../src/client/core-scope.js';
import { Scope } from '../../src/client/scope.js';

const read = (name: string): string => readFileSync(join(ROOT, name), 'utf8');
const PAGES = [...ROOT_PAGES, ...MANUAL];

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
