// Mutated v2 stores and v2 requests: neither throws, and whatever is accepted can be saved and loaded again.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, utf8 } from '../../../src/base/bytes.js';
import { parseTree, subtreeJson } from '../../../src/server/v2-store/v2-json.js';
import { decodeV2Request } from '../../../src/server/v2-store/v2-requests.js';
import { V2Store } from '../../../src/server/v2-store/v2-store.js';
import { subtree } from '../../../src/server/v2-store/v2-tree.js';
import { fuzzAsync, pick, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const VALUES = {
  '/0/members/a/raftAttributes': '{"peerURLs":["http://localhost:2380"]}',
  '/0/members/a/attributes': '{"name":"m1"}',
  '/0/removed_members/b': '',
  '/0/version': '3.5.0',
  '/1/a': 'one',
  '/1/d/b': 'two',
  '/2/enabled': 'true',
};
const PATHS = [
  ...Object.keys(VALUES),
  '',
  '/',
  '/0',
  '/1',
  '/1/d',
  '/1/d/',
  '/1/a/x',
  '/1/../x',
  'x',
  '//',
];
const TIMES = [
  '2030-01-01T00:00:00.5Z',
  '1969-01-01T00:00:00Z',
  '9999-12-31T23:59:59-23:00',
  '+275760-09-13T00:00:00.999999999Z',
];
const ODD_VALUES = [null, true, -1, 0.5, 1e300, [], {}, '{', '"', ...PATHS, ...TIMES];

function nodeAt(path, random) {
  const below = Object.keys(VALUES).filter((each) => each.startsWith(`${path}/`));
  const names = new Set(below.map((each) => each.slice(path.length + 1).split('/')[0]));
  const children = [...names].map((name) => [name, nodeAt(`${path}/${name}`, random)]);
  const node = {
    Path: path || '/',
    CreatedIndex: 1,
    ModifiedIndex: 2,
    ExpireTime: random.chance(1, 32) ? pick(TIMES, random) : '0001-01-01T00:00:00Z',
    Value: VALUES[path] ?? '',
    Children: path in VALUES ? null : Object.fromEntries(children),
  };
  if (random.chance(1, 24)) node[pick(Object.keys(node), random)] = pick(ODD_VALUES, random);
  return node;
}

function requestOf(random) {
  const text = (tag, value) => `${tag}${String.fromCharCode(value.length)}${value}`;
  const time = pick(['\x01', `${'\xff'.repeat(8)}\x7f`, `${'\xff'.repeat(9)}\x01`], random);
  const options = [
    ...['\x28\x01', '\x38\x02', '\x40\x00', '\x40\x01', '\x60\x01', '\x88\x01\x01'],
    ...[
      `\x48${time}`,
      `\x78${time}`,
      text('\x22', pick(Object.values(VALUES), random)),
      text('\x32', 'one'),
    ],
  ].filter(() => random.chance(1, 4));
  const method = text('\x12', pick(['PUT', 'PUT', 'POST', 'DELETE', 'SYNC'], random));
  const bytes = fromLatin1(
    ['\x08\x01', method, text('\x1a', pick(PATHS, random)), ...options].join(''),
  );
  return random.chance(1, 3) ? wound(bytes, random) : bytes;
}

/** As a Raft snapshot has it. */
function saved(tree) {
  const children = [...tree.root.children].map(
    ([name, node]) => `${JSON.stringify(name)}:${subtreeJson(node)}`,
  );
  const root = `"Path":"/","CreatedIndex":0,"ModifiedIndex":0,"ExpireTime":"0001-01-01T00:00:00Z","Value":""`;
  return `{"CurrentIndex":${tree.index},"Root":{${root},"Children":{${children.sort()}}}}`;
}

test(`v2 stores and requests (SEED=${SEED})`, () =>
  fuzzAsync('v2 store', { passing: 'are loaded', cost: 20 }, async (random) => {
    const bytes = utf8(JSON.stringify({ CurrentIndex: 9, Root: nodeAt('', random) }));
    const store = V2Store.parse(0xan, 0, random.chance(1, 4) ? wound(bytes, random) : bytes);
    if (typeof store === 'string') return false;
    for (let index = 1; index <= 8; index++) {
      const entry = { type: undefined, term: 1, index, data: requestOf(random) };
      if (decodeV2Request(entry) !== undefined) store.apply(entry, undefined);
    }
    const { tree } = store;
    for (const node of subtree(tree.root)) assert.equal(tree.get(node.path), node, node.path);
    const loaded = parseTree(utf8(saved(tree)));
    if (typeof loaded === 'string') assert.fail(loaded);
    // JSON.parse puts numeric names first, and the order of children means nothing.
    assert.deepEqual(JSON.parse(saved(loaded.tree)), JSON.parse(saved(tree)));
    return true;
  }));

test('a store with two nodes of the same path is refused', () => {
  const directory = (Path, Children = {}) => ({
    ...{ Path, CreatedIndex: 1, ModifiedIndex: 1, Value: '', Children },
    ExpireTime: '0001-01-01T00:00:00Z',
  });
  const parse = (other) => {
    const Root = directory('/', { 0: directory(other), 1: directory('/1') });
    return parseTree(utf8(JSON.stringify({ CurrentIndex: 9, Root })));
  };
  assert.equal(parse('/0').tree.index, 9);
  assert.equal(parse('/1'), 'it has an invalid node');
});
