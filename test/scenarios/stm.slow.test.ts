// Transactions that run again, against a whole member on virtual time: what each level of isolation
// takes for a conflict, what a run sees, and when it gives up.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdError } from '../../src/client/calls/etcd-error.js';
import type { StmOptions } from '../../src/client/recipes/stm.js';
import { keysOf, put, withMember } from '../harness/virtual/single-member.js';

const withScope = (script) => withMember((_cluster, client) => script(client.within('s/'), client));
const textOf = async (scope, key: string) => (await scope.kv.get(key))?.text;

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
      await withScope(async (scope) => {
        let runs = 0;
        const done = scope.stm(
          async (stm) => {
            runs++;
            const seen = (await stm.get('read'))?.text ?? 'nothing';
            if (runs === 1) await scope.kv.put(changed, 'by somebody else');
            stm.put('written', seen);
          },
          { isolation },
        );
        const { revision } = await done;
        assert.equal(runs, runsExpected, `${changed} was changed`);
        const isNew = changed === 'read' && runsExpected === 2;
        assert.equal(await textOf(scope, 'written'), isNew ? 'by somebody else' : 'nothing');
        assert.equal((await scope.kv.get('written'))?.modRevision, revision);
      });
    }
  });
}

test('all reads of a run are as of one revision, begun together or not', () =>
  withScope(async (scope, client) => {
    const { kv } = scope;
    await put(client, 's/a', '1');
    await put(client, 's/b', '1');
    const done = scope.stm(async (stm) => {
      const together = await Promise.all([stm.get('a'), stm.get('c')]);
      await kv.put('b', '2');
      return [together[0]?.text, together[1], (await stm.get('b'))?.text];
    });
    assert.deepEqual((await done).result, ['1', undefined, '1']);
  }));

test('a run sees its own writes, whether keys are text or bytes', () =>
  withScope(async (scope, client) => {
    await put(client, 's/gone', 'x');
    const done = scope.stm(async (stm) => {
      stm.put('ü', 'new');
      stm.delete('gone');
      const mine = await stm.get(Buffer.from('ü'));
      return [mine?.key, mine?.text, mine?.modRevision, await stm.get('gone')];
    });
    assert.deepEqual((await done).result, ['ü', 'new', 0, undefined]);
    assert.deepEqual(await keysOf(client, 's/'), ['s/\xc3\xbc']);
  }));

test('a compaction of what a run reads lets it begin anew', () =>
  withScope(async (scope) => {
    let runs = 0;
    const done = scope.stm(async (stm) => {
      runs++;
      await stm.get('a');
      if (runs === 1) await scope.kv.compact((await scope.kv.put('b', '2')).revision);
      return (await stm.get('b'))?.text;
    });
    assert.equal((await done).result, '2');
    assert.equal(runs, 2);
  }));

test('it gives up: after its attempts, by a signal, by the function’s own error', () =>
  withScope(async (scope) => {
    const controller = new AbortController();
    let runs = 0;
    const losing = (options: StmOptions): Promise<unknown> => {
      return scope.stm(async (stm) => {
        await stm.get('a');
        stm.put('a', 'mine');
        await scope.kv.put('a', 'theirs');
        if (++runs === 5) controller.abort(new Error('enough'));
      }, options);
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
    assert.equal(await textOf(scope, 'a'), 'theirs');
  }));
