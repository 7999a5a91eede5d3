// The contract of ObjectStore, which every driver of a backup target must keep.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, type TestContext, test } from 'node:test';
import type { ObjectPage, ObjectStore } from '../../src/host/object-store.js';
import { resultOf } from '../../src/restore/archive-reader.js';
import { archiveAt } from '../harness/backup-archive.js';

/**
 * `denied` and `offline` apply to reads, `unavailable` to everything; they last until the next fault.
 * So does `web page`: another kind of server responds, as on a wrong port. The others affect the next
 * two requests. `cut`: the connection ends in the middle of the response.
 */
export type Fault =
  | 'none'
  | 'denied'
  | 'offline'
  | 'unavailable'
  | 'web page'
  | 'throttled'
  | 'reset'
  | 'cut';

export interface Target {
  /** The URL of an empty archive under this prefix. */
  urlOf(prefix: string): string;
  inject(fault: Fault): void;
  /** For a remote target: the connections to it so far, and the faults that have not yet occurred. */
  readonly network?: { connections(): number; pendingFaults(): number };
}

const MIB = 1_048_576;

class Archive {
  readonly url: string;
  readonly store: ObjectStore;

  constructor(t: TestContext, url: string) {
    this.url = url;
    this.store = archiveAt(url).store;
    t.after(() => this.store.close());
  }

  put(name: string, bytes: Uint8Array = Uint8Array.of(1)): Promise<unknown> {
    return resultOf((done) => this.store.create(name, bytes.length).write([bytes], true, done));
  }

  /** In writes of 1 MiB. `onWrite` runs before each. */
  async stream(name: string, bytes: Uint8Array, onWrite = async () => {}): Promise<void> {
    const upload = this.store.create(name, bytes.length);
    for (let at = 0; at < bytes.length; at += MIB) {
      await onWrite();
      const chunks = [bytes.subarray(at, at + 9), bytes.subarray(at + 9, at + MIB)];
      await resultOf((done) => upload.write(chunks, at + MIB >= bytes.length, done));
    }
  }

  async read(name: string, offset: number, length: number): Promise<Buffer> {
    return Buffer.from(await resultOf((done) => this.store.read(name, offset, length, done)));
  }

  page(prefix: string, after = ''): Promise<ObjectPage> {
    return resultOf((done) => this.store.list(prefix, after, done));
  }

  async names(prefix: string, after = ''): Promise<string[]> {
    const { objects, hasMore } = await this.page(prefix, after);
    const names = objects.map(({ name }) => name);
    return hasMore ? [...names, ...(await this.names(prefix, names.at(-1)))] : names;
  }

  remove(...names: string[]): Promise<unknown> {
    return resultOf((done) => this.store.remove(names, done));
  }
}

export function objectStoreContract(
  name: string,
  { skip = false, isRemote }: { skip?: false | string; isRemote: boolean },
  targetOf: (t: TestContext) => Promise<Target>,
): void {
  let archives = 0;
  const rule = (
    title: string,
    check: (archive: Archive, target: Target) => Promise<void>,
  ): void => {
    test(title, { skip }, async (t) => {
      const target = await targetOf(t);
      await check(new Archive(t, target.urlOf(`a b+é%25&/${archives++}`)), target);
    });
  };

  describe(name, () => {
    rule('an object is listed with its size, read in ranges and deleted', async (archive) => {
      assert.deepEqual(await archive.page('o/'), { objects: [], hasMore: false });
      await archive.put('o/a', Buffer.from('0123456789'));
      await archive.put('other/a');
      const objects = [{ name: 'o/a', sizeBytes: 10 }];
      assert.deepEqual(await archive.page('o/'), { objects, hasMore: false });
      assert.equal(String(await archive.read('o/a', 0, 1)), '0');
      assert.equal(String(await archive.read('o/a', 3, 4)), '3456');
      assert.equal(String(await archive.read('o/a', 8, 32)), '89');
      await archive.remove('o/a', 'o/absent');
      assert.deepEqual(await archive.names('o/'), []);
      await assert.rejects(archive.read('o/a', 0, 1), { kind: 'missing' });
    });

    rule('a listing begins after any name, stored or not', async (archive) => {
      const names = ['o/0/1/10-a', 'o/0/1/12-a', 'o/0/1/12-b', 'o/0/3/30-a', 'o/1/0/40-a'];
      for (const each of names) await archive.put(each);
      const absent = ['o/0/0/01', 'o/0/1/12', 'o/0/1/19', 'o/0/2/20', 'o/0/9/39', 'o/2/0/50'];
      for (const after of [...names, ...absent]) {
        const expected = names.filter((each) => each > after);
        assert.deepEqual(await archive.names('o/', after), expected, `after ${after}`);
      }
    });

    rule('a long listing comes in pages, without a gap or a repetition', async (archive) => {
      const names = Array.from({ length: 1005 }, (_, i) => `o/${i >> 8}/${1000 + i}`);
      for (let i = 0; i < names.length; i += 25)
        await Promise.all(names.slice(i, i + 25).map((each) => archive.put(each)));
      const { objects, hasMore } = await archive.page('o/');
      assert.deepEqual([objects.length, hasMore], [1000, true]);
      assert.deepEqual(await archive.names('o/'), names);
      assert.deepEqual(await archive.names('o/', names[2]), names.slice(3));
      await archive.remove(...names.slice(980, 1001));
      assert.deepEqual(await archive.names('o/', names[979]), names.slice(1001));
    });

    rule('a large object appears only with its last write', async (archive, { network }) => {
      const bytes = randomBytes(16 * MIB + 1);
      await archive.stream('o/a', bytes, async () =>
        assert.deepEqual(await archive.names('o/'), []),
      );
      assert.ok(bytes.subarray(7).equals(await archive.read('o/a', 7, bytes.length - 7)));
      if (network !== undefined) assert.equal(network.connections(), 1);
    });

    rule('an aborted upload leaves no object', async (archive) => {
      const upload = archive.store.create('o/a', 12 * MIB);
      await resultOf((done) => upload.write([randomBytes(6 * MIB)], false, done));
      upload.abort();
      await archive.put('o/b');
      assert.deepEqual(await archive.names('o/'), ['o/b']);
      await assert.rejects(archive.read('o/a', 0, 1), { kind: 'missing' });
    });

    rule(
      'a failure names its request, and is not taken for an absence',
      async (archive, target) => {
        await archive.put('o/a');
        target.inject('unavailable');
        for (const [action, request] of Object.entries({
          'list o/': () => archive.page('o/'),
          'read o/a': () => archive.read('o/a', 0, 1),
          'write o/b': () => archive.put('o/b'),
          'delete expired objects': () => archive.remove('o/a'),
        })) {
          await assert.rejects(request(), ({ kind, message }) => {
            assert.equal(kind, 'other', message);
            return message.startsWith(`cannot ${action} at ${archive.url}: `);
          });
        }
        target.inject('none');
        assert.deepEqual(await archive.names('o/'), ['o/a']);
      },
    );

    if (!isRemote) return;

    rule('a withheld object is told from a missing one', async (archive, target) => {
      await archive.put('o/a');
      for (const kind of ['denied', 'offline'] as const) {
        target.inject(kind);
        await assert.rejects(archive.read('o/a', 0, 1), { kind });
      }
    });

    rule('a web page is not taken for an empty listing', async (archive, target) => {
      target.inject('web page');
      await assert.rejects(archive.page('o/'), /not a listing; check the endpoint/);
    });

    for (const fault of ['throttled', 'reset'] as const) {
      rule(`a request that is ${fault} twice succeeds`, async (archive, target) => {
        const bytes = randomBytes(6 * MIB);
        for (const request of [
          () => archive.put('o/a'),
          () => archive.stream('o/b', bytes),
          async () => assert.ok(bytes.equals(await archive.read('o/b', 0, bytes.length))),
          () => archive.remove('o/a'),
          async () => assert.deepEqual(await archive.names('o/'), ['o/b']),
        ]) {
          target.inject(fault);
          await request();
          assert.equal(target.network?.pendingFaults(), 0);
        }
      });
    }

    rule('a response that breaks off is never taken for the whole', async (archive, target) => {
      const bytes = randomBytes(MIB);
      await archive.put('o/a', bytes);
      target.inject('cut');
      assert.ok(bytes.equals(await archive.read('o/a', 0, MIB)));
      assert.equal(target.network?.pendingFaults(), 0);
      target.inject('cut');
      assert.deepEqual(await archive.names('o/'), ['o/a']);
      assert.equal(target.network?.pendingFaults(), 0);
    });
  });
}
