// The judge of histories finds each kind of lie, in a history of a few operations that is true
// without it. Every row takes the true history and changes one thing.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import {
  newCompactionRequest,
  newCompactionResponse,
  newDeleteRangeRequest,
  newDeleteRangeResponse,
  newHashKVRequest,
  newHashKVResponse,
  newPutRequest,
  newPutResponse,
  newRangeRequest,
  newRangeResponse,
  newRequestOp,
  newResponseHeader,
  newResponseOp,
  newTxnRequest,
  newTxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import { encodeKeyValue, type KeyValue, newKeyValue } from '../../wire/gen/mvccpb.js';
import { History, type Operation, type Outcome, type PublishedChange } from './history.js';
import { judge } from './linearizable.js';
import { Model } from './model.js';
import { hashOf } from './model-hash.js';

const value = (text: string): Uint8Array => Uint8Array.from(text, (c) => c.charCodeAt(0));
const header = (revision: number) => newResponseHeader({ revision });
const pair = (key: string, text: string, at: { create: number; mod: number; version: number }) =>
  newKeyValue({
    ...{ key, value: value(text) },
    createRevision: at.create,
    modRevision: at.mod,
    version: at.version,
  });

const A1 = pair('a', '1', { create: 2, mod: 2, version: 1 });
const A2 = pair('a', '2', { create: 2, mod: 3, version: 2 });
const change = (kv: KeyValue): PublishedChange => ({
  ...{ key: kv.key, tombstone: false, bytes: encodeKeyValue(kv) },
});

/** What happened in one boot, told step by step. */
class Story {
  readonly history = new History();
  boot = 1;

  callPut(text: string, key = 'a'): Operation {
    const message = newPutRequest({ key, value: value(text) });
    return this.history.call('c', { kind: 'put', message }, this.boot);
  }

  callRange(request: Parameters<typeof newRangeRequest>[0] = { key: 'a' }): Operation {
    return this.history.call('c', { kind: 'range', message: newRangeRequest(request) }, this.boot);
  }

  publish(revision: number, ...changes: PublishedChange[]): void {
    this.history.publish(revision, changes, this.boot);
  }

  isPut(operation: Operation, revision: number): void {
    const message = newPutResponse({ header: header(revision) });
    this.is(operation, { kind: 'answer', response: { kind: 'put', message } });
  }

  isRange(operation: Operation, revision: number, kvs: KeyValue[], count = kvs.length): void {
    const message = newRangeResponse({ header: header(revision), kvs, count });
    this.is(operation, { kind: 'answer', response: { kind: 'range', message } });
  }

  is(operation: Operation, outcome: Outcome): void {
    this.history.answer(operation, outcome, this.boot);
  }

  lost(operation: Operation): void {
    this.is(operation, { kind: 'unknown', reason: 'lost' });
  }

  serve(boot: number): void {
    this.boot = boot;
    this.history.servedAt.set(boot, this.history.stamp());
  }

  /** a = 1 at revision 2, then a = 2 at revision 3, both answered. */
  twoPuts(): void {
    const first = this.callPut('1');
    this.publish(2, change(A1));
    this.isPut(first, 2);
    const second = this.callPut('2');
    this.publish(3, change(A2));
    this.isPut(second, 3);
  }
}

function told(tell: (story: Story) => void): Story {
  const story = new Story();
  story.serve(1);
  tell(story);
  return story;
}

const isTrue = (tell: (story: Story) => void): void => {
  judge(told(tell).history);
};
const isLie = (tell: (story: Story) => void, message: RegExp): void => {
  const { history } = told(tell);
  assert.throws(() => judge(history), { name: 'Violation', message });
};

test('reads at the newest and at old revisions', () => {
  isTrue((story) => {
    story.twoPuts();
    story.isRange(story.callRange(), 3, [A2]);
    story.isRange(story.callRange({ key: 'a', revision: 2 }), 3, [A1]);
    story.isRange(story.callRange({ key: 'a', revision: 1 }), 3, []);
  });
});

test('a read that does not see what was answered before it', () => {
  const lie = (serializable: boolean) => (story: Story) => {
    story.twoPuts();
    story.isRange(story.callRange({ key: 'a', serializable }), 2, [A1]);
  };
  isLie(lie(false), /older than one given before its call/);
  isTrue(lie(true));
});

test('reads that see something else', () => {
  const read =
    (request: object, revision: number, kvs: KeyValue[], count?: number) =>
    (story: Story): void => {
      story.twoPuts();
      story.isRange(story.callRange({ key: 'a', ...request }), revision, kvs, count);
    };
  isLie(read({}, 3, [A1]), /a read at revision 3 sees something else/);
  isLie(read({}, 3, []), /sees something else/);
  isLie(read({}, 3, [A2], 2), /sees something else/);
  isLie(read({ revision: 2 }, 3, [A2]), /a read at revision 2 sees something else/);
  isLie(read({}, 4, [A2]), /from the future/);
});

test('writes out of place', () => {
  isLie((story) => {
    const [first, second] = [story.callPut('1'), story.callPut('1')];
    story.publish(2, change(A1));
    story.isPut(first, 2);
    story.isPut(second, 2);
  }, /two writes have one revision/);
  isLie((story) => {
    story.isPut(story.callPut('1'), 2);
    story.publish(2, change(A1));
  }, /published outside of its call/);
  isLie((story) => story.isPut(story.callPut('1'), 2), /not published/);
  isLie((story) => {
    const put = story.callPut('other');
    story.publish(2, change(A1));
    story.isPut(put, 2);
  }, /changed something else/);
  isLie((story) => {
    const message = newDeleteRangeRequest({ key: 'a' });
    const operation = story.history.call('c', { kind: 'delete-range', message }, 1);
    const response = newDeleteRangeResponse({ header: header(1), deleted: 0 });
    story.publish(2, change(A1));
    story.is(operation, { kind: 'answer', response: { kind: 'delete-range', message: response } });
  }, /nobody can have written revision 2/);
});

test('an open request may have written, in its time', () => {
  isTrue((story) => {
    story.lost(story.callPut('1'));
    story.publish(2, change(A1));
  });
  isTrue((story) => {
    story.lost(story.callPut('1'));
    story.boot = 2;
    story.publish(2, change(A1));
    story.serve(2);
  });
  isLie((story) => {
    story.lost(story.callPut('1'));
    story.serve(2);
    story.publish(2, change(A1));
  }, /nobody can have written revision 2/);
  isLie((story) => {
    story.publish(2, change(A1));
    story.lost(story.callPut('1'));
  }, /nobody can have written/);
  isLie((story) => {
    story.lost(story.callPut('1'));
    story.publish(2, change(A1));
    story.publish(3, change(pair('a', '1', { create: 2, mod: 3, version: 2 })));
  }, /nobody can have written revision 3/);
});

test('a revision is published once, in order, and for good', () => {
  const { history } = told((story) => story.twoPuts());
  history.publish(2, [change(A1)], 2);
  assert.throws(() => history.publish(2, [change(A2)], 2), /with other changes/);
  assert.throws(() => history.publish(5, [change(A2)], 2), /published behind 4/);
});

test('compactions, and reads below them', () => {
  const compacted =
    (after: (story: Story) => void) =>
    (story: Story): void => {
      story.twoPuts();
      const message = newCompactionRequest({ revision: 3 });
      const operation = story.history.call('c', { kind: 'compaction', message }, 1);
      const response = newCompactionResponse({ header: header(3) });
      story.is(operation, { kind: 'answer', response: { kind: 'compaction', message: response } });
      after(story);
    };
  const old = { key: 'a', revision: 2 };
  const refuse = (story: Story, operation: Operation, error = Errors.compacted): void =>
    story.is(operation, { ...error, kind: 'refused' });
  isTrue(compacted((story) => refuse(story, story.callRange(old))));
  isTrue(compacted((story) => story.isRange(story.callRange({ key: 'a', revision: 3 }), 3, [A2])));
  isLie(
    compacted((story) => story.isRange(story.callRange(old), 3, [A1])),
    /read what was compacted/,
  );
  const lookBack = (story: Story): Operation => {
    const success = [newRequestOp({ requestRange: newRangeRequest(old) })];
    return story.history.call('c', { kind: 'txn', message: newTxnRequest({ success }) }, 1);
  };
  isTrue(compacted((story) => refuse(story, lookBack(story))));
  isLie(
    compacted((story) => {
      const responseRange = newRangeResponse({ kvs: [A1], count: 1 });
      const responses = [newResponseOp({ responseRange })];
      const message = newTxnResponse({ header: header(3), succeeded: true, responses });
      story.is(lookBack(story), { kind: 'answer', response: { kind: 'txn', message } });
    }),
    /read what was compacted/,
  );
  isLie((story) => {
    story.twoPuts();
    refuse(story, story.callRange(old));
  }, /nobody compacted that/);
  isLie((story) => {
    story.twoPuts();
    refuse(story, story.callRange(old), Errors.futureRev);
  }, /not in the future/);
  isTrue((story) => {
    story.twoPuts();
    refuse(story, story.callRange({ key: 'a', revision: 4 }), Errors.futureRev);
  });
  isLie((story) => {
    story.twoPuts();
    refuse(story, story.callRange(), Errors.noLeader);
  }, /refused without reason/);
});

test('hashes are those of the history', () => {
  const hashed =
    (wrongBy: number) =>
    (story: Story): void => {
      story.twoPuts();
      const model = new Model();
      for (const kv of [A1, A2]) model.commit([{ key: 'a', state: kv }]);
      const message = newHashKVRequest();
      const operation = story.history.call('c', { kind: 'hash-kv', message }, 1);
      const response = newHashKVResponse({
        header: header(3),
        hash: (hashOf(model, 3, -1) ?? 0) + wrongBy,
        compactRevision: -1,
        hashRevision: 3,
      });
      story.is(operation, { kind: 'answer', response: { kind: 'hash-kv', message: response } });
    };
  isTrue(hashed(0));
  isLie(hashed(1), /a hash differs/);
});
