// The committed modules are what the schemas say, and the schema reader refuses what it cannot
// read.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { generate } from './gen-proto.js';
import { camel, jsonName, valueName } from '../proto/names.js';
import { parseSchema } from '../proto/schema.js';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');

test('src/wire/gen is what `npm run gen` would write', () => {
  const folder = join(ROOT, 'src', 'wire', 'gen');
  const modules = generate(ROOT);
  assert.deepEqual(readdirSync(folder).sort(), [...modules.keys()].sort());
  for (const [file, text] of modules) {
    assert.equal(readFileSync(join(folder, file), 'utf8'), text, `${file} lags behind proto/`);
  }
});

test('names: upper-case runs are one word', () => {
  const rows: [string, string, string][] = [
    ['raft_term', 'raftTerm', 'raftTerm'],
    ['ID', 'id', 'ID'],
    ['TTL', 'ttl', 'TTL'],
    ['peerURLs', 'peerUrls', 'peerURLs'],
    ['memberID', 'memberId', 'memberID'],
    ['member_ID', 'memberId', 'memberID'],
    ['grantedTTL', 'grantedTtl', 'grantedTTL'],
    ['remaining_TTL', 'remainingTtl', 'remainingTTL'],
    ['RemainingTTL', 'remainingTtl', 'RemainingTTL'],
    ['dbSizeInUse', 'dbSizeInUse', 'dbSizeInUse'],
    ['LeaseTimeToLiveRequest', 'leaseTimeToLiveRequest', 'LeaseTimeToLiveRequest'],
    ['prev_kv', 'prevKv', 'prevKv'],
  ];
  for (const [name, property, json] of rows) {
    assert.equal(camel(name), property);
    assert.equal(jsonName(name), json);
  }
  assert.equal(valueName('NOT_EQUAL', ''), 'notEqual');
  assert.equal(valueName('MsgAppResp', 'Msg'), 'appResp');
  assert.equal(valueName('ConfChangeAddLearnerNode', 'ConfChange'), 'addLearnerNode');
});

test('a mistake in a schema is refused with its line', () => {
  const rows: [string, RegExp][] = [
    [
      'syntax = "proto3"; package p;\nmessage M { string a = 1; // KEY\n }',
      /p.proto:2: KEY is for/,
    ],
    ['syntax = "proto3"; package p; message M { Missing a = 1; }', /unknown type/],
    ['syntax = "proto2"; package p; message M { string a = 1; }', /needs a label/],
    ['package p; service S { rpc A(M) returns (M); // REPEATIBLE\n}', /unknown mark REPEATIBLE/],
    ['syntax = "proto4";', /unknown syntax/],
    ['syntax = "proto3"; package p; message M { string a = 1;', /unexpected end of file/],
    ['syntax = "proto3"; package p; message M { bool a = 1; // INDEX\n}', /64-bit/],
  ];
  for (const [text, complaint] of rows) {
    assert.throws(() => parseSchema(new Map([['p.proto', text]])), complaint);
  }
});
