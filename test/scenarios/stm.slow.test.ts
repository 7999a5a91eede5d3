// Transactions that run again, against a whole member on virtual time: what each level of isolation
// takes for a conflict, what a run sees, and when it gives up.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Caller } from '../../src/client/calls/calls.js';
import type { EtcdError } from '../../src/client/calls/etcd-error.js';
import { KeySpace } from '../../src/client/calls/keys.js';
import { Scope } from '../../src/client/scope.js';
import type { StmOptions } from '../../src/client/recipes/stm.js';
import { ClientAndMember } from '../harness/virtual/client-and-member.js';

class StmWorld extends ClientAndMember {
  readonly scope = new Scope(new Caller(this.connection, 10_000), new KeySpace('s/'));

  /** Promises need turns of the real event loop; time stays virtual. */
  async until<Result>(promise: Promise<Result>): Promise<Result> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    while (!isSettled) {
      this.time.advance(1);
      await turn();
    }
    return promise;
  }

  async text(key: string): Promise<string | undefined> {
    return (await this.until(this.scope.kv.get(key)))?.text;
  }
}

type Isolation = NonNullable<StmOptions['isolation']>;

/** Runs needed when somebody changes, after the first read, what the function … */
const CONFLICTS: readonly [Isolation, { read: number; written: number; other: number }][] = [
  ['serializableSnapshot', { read: 2, written: 2, other: 1 }],
  ['serializable', { read: 2, written: 1, other: 1 }],
  ['repeatableReads', { read: 2, written: 1, other: 1 }],
  ['readCommitted', { read: 1, written: 1, other: 1 }],
];

for (const [isolation, expected] of CONFLICTS) {
  test(`${isolation}: what is a conflict`, async () => {
    for (const [changed, runsExpected] of Object.entries(expected)) {
      const world = new StmWorld();
      let runs = 0;
      const done = world.scope.stm(
        async (stm) => {
          runs++;
          const seen = (await stm.get('read'))?.text ?? 'nothing';
          if (runs === 1) await world.scope.kv.put(changed, 'by somebody else');
          stm.put('written', seen);
        },
        { isolation },
      );
      const { revision } = await world.until(done);
      assert.equal(runs, runsExpected, `${changed} was changed`);
      const isNew = changed === 'read' && runsExpected === 2;
      assert.equal(await world.text('written'), isNew ? 'by somebody else' : 'nothing');
      assert.equal((await world.until(world.scope.kv.get('written')))?.modRevision, revision);
    }
  });
}

test('all reads of a run are as of one revision, begun together or not', async () => {
  const world = new StmWorld();
  const { kv } = world.scope;
  world.put('s/a', '1');
  world.put('s/b', '1');
  const done = world.scope.stm(async (stm) => {
    const together = await Promise.all([stm.get('a'), stm.get('c')]);
    await kv.put('b', '2');
    return [together[0]?.text, together[1], (await stm.get('b'))?.text];
  });
  assert.deepEqual((await world.until(done)).result, ['1', undefined, '1']);
});

test('a run sees its own writes, whether keys are text or bytes', async () => {
  const world = new StmWorld();
  world.put('s/gone', 'x');
  const done = world.scope.stm(async (stm) => {
    stm.put('ü', 'new');
    stm.delete('gone');
    const mine = await stm.get(Buffer.from('ü'));
    return [mine?.key, mine?.text, mine?.modRevision, await stm.get('gone')];
  });
  assert.deepEqual((await world.until(done)).result, ['ü', 'new', 0, undefined]);
  assert.deepEqual(world.keys('s/'), ['s/\xc3\xbc']);
});

test('a compaction of what a run reads lets it begin anew', async () => {
  const world = new StmWorld();
  let runs = 0;
  const done = world.scope.stm(async (stm) => {
    runs++;
    await stm.get('a');
    if (runs === 1) await world.scope.kv.compact((await world.scope.kv.put('b', '2')).revision);
    return (await stm.get('b'))?.text;
  });
  assert.equal((await world.until(done)).result, '2');
  assert.equal(runs, 2);
});

test('it gives up: after its attempts, by a signal, by the function’s own error', async () => {
  const world = new StmWorld();
  const { scope } = world;
  const controller = new AbortController();
  let runs = 0;
  const losing = (options: StmOptions): Promise<unknown> => {
    const done = scope.stm(async (stm) => {
      await stm.get('a');
      stm.put('a', 'mine');
      await scope.kv.put('a', 'theirs');
      if (++runs === 5) controller.abort(new Error('enough'));
    }, options);
    return world.until(done);
  };
  const isAborted = ({ codeName }: EtcdError): boolean => codeName === 'Aborted';
  await assert.rejects(losing({ attemptsMax: 3 }), isAborted);
  assert.equal(runs, 3);
  await assert.rejects(losing({ signal: controller.signal }), /enough/);
  assert.equal(runs, 5);
  const failing = scope.stm((stm) => {
    stm.put('a', 'mine');
    throw new Error('no');
  });
  await assert.rejects(failing, /^Error: no$/);
  assert.equal(await world.text('a'), 'theirs');
});
