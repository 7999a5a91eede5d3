// Founders that meet in a registry, read aloud, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggerTo } from '../base/log.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { discoverFounders, type Registry } from './discovery.js';
import { type InitialCluster, initialClusterText } from './initial-cluster.js';

const HOME = '/_etcd/registry/T';

/** An etcd as far as founders use it; keys in the order in which they were made. */
class TableRegistry {
  readonly time = new VirtualTime();
  readonly keys = new Map<string, string>([[`${HOME}/_config/size`, '3']]);
  readonly lines: string[] = [];
  /** Says no to everything. */
  failure: string | undefined;
  private revision = 1;
  private waiting: { readonly after: number; run(failure?: string): void }[] = [];

  write(key: string, value: string | undefined): void {
    this.revision += 1;
    if (value === undefined) this.keys.delete(key);
    else this.keys.set(key, value);
    const woken = this.waiting;
    this.waiting = [];
    for (const one of woken) one.run();
  }

  loseWatches(): void {
    const woken = this.waiting;
    this.waiting = [];
    for (const one of woken) one.run('mvcc: required revision has been compacted');
  }

  open(): Registry {
    let isClosed = false;
    const later = (run: () => void): void => {
      this.time.after(1, () => {
        if (!isClosed) run();
      });
    };
    return {
      get: (key, done) => later(() => done(this.failure, this.keys.get(key))),
      list: (prefix, done) =>
        later(() => {
          const found = [...this.keys].filter(([key]) => key.startsWith(prefix));
          const entries = found.map(([key, value]) => ({ key, value }));
          done(this.failure, { revision: this.revision, entries });
        }),
      put: (key, value, done) =>
        later(() => {
          if (this.failure === undefined) this.write(key, value);
          done(this.failure);
        }),
      awaitChange: (_prefix, after, done) => {
        const run = (failure?: string): void => later(() => done(failure));
        if (after < this.revision) run();
        else this.waiting.push({ after, run });
      },
      close: () => {
        isClosed = true;
      },
    };
  }

  /** Its result is a text: the cluster, or the complaint. */
  founder(id: bigint, name: string, token = 'T'): { result: string | undefined } {
    const outcome: { result: string | undefined } = { result: undefined };
    const own: InitialCluster = new Map([[name, [`http://${name}:1`]]]);
    const log = loggerTo((_level, message) => this.lines.push(message));
    const ports = { timers: this.time, log, registry: this.open() };
    discoverFounders(ports, { token, localId: id, own }, (cluster) => {
      assert.equal(outcome.result, undefined, 'answered twice');
      outcome.result = typeof cluster === 'string' ? cluster : initialClusterText(cluster);
    });
    return outcome;
  }
}

const ALL = 'a=http://a:1,b=http://b:1,c=http://c:1';

test('three founders wait for each other and agree; a fourth is too late', () => {
  const registry = new TableRegistry();
  // One more write without a meaning.
  registry.write(`${HOME}/members/note`, 'no member');
  const a = registry.founder(0xan, 'a', '/T/');
  const b = registry.founder(0xbn, 'b');
  registry.time.advance(60_000);
  assert.deepEqual([a.result, b.result], [undefined, undefined]);
  const c = registry.founder(0xcn, 'c');
  registry.time.advance(100);
  assert.deepEqual([a.result, b.result, c.result], [ALL, ALL, ALL]);
  const d = registry.founder(0xdn, 'd');
  registry.time.advance(100);
  assert.equal(d.result, 'discovery: cluster is full');
  assert.equal(registry.keys.has(`${HOME}/members/d`), false);
  const again = registry.founder(0xbn, 'b');
  registry.time.advance(100);
  assert.equal(again.result, ALL, 'who is in the list may come back');
});

test('two come for the last place: the one whose key was made later goes', () => {
  const registry = new TableRegistry();
  registry.write(`${HOME}/members/a`, 'a=http://a:1');
  registry.write(`${HOME}/members/b`, 'b=http://b:1');
  const c = registry.founder(0xcn, 'c');
  const d = registry.founder(0xdn, 'd');
  registry.time.advance(100);
  assert.deepEqual([c.result, d.result], [ALL, 'discovery: cluster is full']);
});

test('what only the operator can mend ends the start', () => {
  for (const [size, words] of [
    [undefined, 'discovery: size key not found'],
    ['0', 'discovery: size key is bad'],
    ['-1', 'discovery: size key is bad'],
    ['three', 'discovery: size key is bad'],
  ] as const) {
    const registry = new TableRegistry();
    registry.write(`${HOME}/_config/size`, size);
    const a = registry.founder(0xan, 'a');
    registry.time.advance(100);
    assert.equal(a.result, words);
  }
  const registry = new TableRegistry();
  registry.write(`${HOME}/_config/size`, '2');
  registry.write(`${HOME}/members/a`, 'a=nonsense');
  const b = registry.founder(0xbn, 'b');
  registry.time.advance(100);
  assert.equal(b.result, 'discovery: invalid peer URL');
});

test('a registry that is away is asked again after 2, 4, 8 … seconds', () => {
  const registry = new TableRegistry();
  registry.write(`${HOME}/_config/size`, '1');
  registry.failure = 'etcdserver: no leader';
  const a = registry.founder(0xan, 'a');
  registry.time.advance(13_900);
  const retries = registry.lines.filter((line) => line.startsWith('retry connecting'));
  assert.equal(retries.length, 3);
  registry.failure = undefined;
  registry.time.advance(200);
  assert.equal(a.result, 'a=http://a:1');
});

test('a lost watch and a key that somebody has removed are noticed while waiting', () => {
  const registry = new TableRegistry();
  registry.write(`${HOME}/_config/size`, '2');
  const a = registry.founder(0xan, 'a');
  registry.time.advance(100);
  registry.loseWatches();
  registry.time.advance(3000);
  registry.write(`${HOME}/members/a`, undefined);
  registry.time.advance(100);
  assert.equal(registry.keys.get(`${HOME}/members/a`), 'a=http://a:1');
  registry.write(`${HOME}/members/b`, ' b=http://b:1\n');
  registry.time.advance(100);
  assert.equal(a.result, 'a=http://a:1,b=http://b:1');
});
