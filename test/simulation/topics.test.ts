// Topics: order, resumption and retention, also while a member fails.

import assert from 'node:assert/strict';
import { MEMBER_FAULTS } from '../../src/sim/client-cluster.js';
import { scenario, times } from './client-scenario.js';

async function take(messages, count: number): Promise<string[]> {
  const taken: string[] = [];
  for await (const { sequence, text } of messages)
    if (taken.push(`${sequence} ${text}`) === count) break;
  return taken;
}

scenario('a named subscriber resumes, and repeats what it did not finish', 1, async (_, client) => {
  const topic = client.within('空/').topic('t');
  await topic.publish('before');
  await topic.subscribe({ name: 'a' });
  assert.deepEqual(
    await times(40, (i) => topic.publish(`m${i}`)),
    Array.from({ length: 40 }, (_, i) => i + 2),
  );
  await client.kv.compact((await client.kv.put('x', '')).revision);
  assert.equal((await take(await topic.subscribe({ name: 'a' }), 35)).at(-1), '36 m34');
  const again = await topic.subscribe({ name: 'a', from: 'oldest' });
  const { value: message } = await again.next();
  assert.equal(message.text, 'm34');
  await message.ack();
  assert.deepEqual((await topic.info()).subscribers, [{ name: 'a', acknowledged: 36 }]);
  assert.deepEqual(await take(await topic.subscribe({ from: 'oldest' }), 1), ['1 before']);
  assert.equal(await topic.unsubscribe('a'), true);
  await take(again, 3);
  assert.deepEqual((await topic.info()).subscribers, []);
});

scenario('retention binds every publisher, and a gap is an error', 1, async (cluster, client) => {
  const [topic, other] = [client.topic('t'), client.topic('t')];
  const slow = await topic.subscribe();
  await times(5, (i) => topic.publish(`m${i}`));
  await other.retain(3);
  await topic.publish('m5');
  assert.deepEqual(await topic.info(), { first: 4, last: 6, retention: 3, subscribers: [] });
  await assert.rejects(slow.next(), {
    reason: 'fellBehind',
    message: /message 1 was deleted\. To skip what is lost, subscribe again/,
  });
  const named = await topic.subscribe({ name: 'a', from: 1 });
  await assert.rejects(named.next(), /lost, unsubscribe and subscribe again/);
  await assert.rejects(topic.subscribe({ from: 8 }), { reason: 'outOfRange' });

  const stop = new AbortController();
  const aborted = (await topic.subscribe({ signal: stop.signal })).next();
  const orphaned = (await topic.subscribe()).next();
  await cluster.sleep(100);
  stop.abort(new RangeError());
  await assert.rejects(aborted, RangeError);
  await Promise.all([
    assert.rejects(orphaned, /may have been deleted or restored/),
    client.kv.delete({ prefix: 't/' }),
  ]);
  assert.equal(await topic.publish('anew'), 1);
  await client.kv.put('t/head', 'foreign');
  await assert.rejects(topic.publish('x'), /"t\/head" does not hold a number/);
});

scenario('a message that leaves the retention while it is handled counts', 1, async (_, client) => {
  const topic = client.topic('t');
  await topic.retain(1);
  const messages = await topic.subscribe({ name: 'a' });
  for (const text of ['one', 'two', 'three']) {
    await topic.publish(text);
    assert.equal((await messages.next()).value.text, text);
  }
});

scenario('a name inside the keys of another topic is rejected', 1, async (_, client) => {
  const inside = { reason: 'invalidArgument', message: /collide with those of topic "a\/é"/ };
  for (const rest of ['messages', 'messages/', 'messages/x', 'subscribers', 'subscribers/x/y']) {
    assert.throws(() => client.topic(`a/é/${rest}`), inside);
    assert.throws(() => client.within('a/é/').topic(rest), inside);
  }
  const names = ['t', 't/', 't/u', 't/head', 't/retention', 't/messages2', 'messages', '/messages'];
  for (const name of names) await client.topic(name).publish('x');
  const one = { first: 1, last: 1, retention: 1000, subscribers: [] };
  for (const name of names) assert.deepEqual(await client.topic(name).info(), one);
});

for (const fault of MEMBER_FAULTS) {
  scenario(
    `subscribers see one order without gaps: leader ${fault}`,
    3,
    async (cluster, client) => {
      const topicOf = (name: string) => cluster.newClient(name).topic('t');
      const subscriptions = [
        await topicOf('s1').subscribe({ name: 'a' }),
        await topicOf('s2').subscribe(),
      ];
      const readers = subscriptions.map(async (messages) => {
        const texts: string[] = [];
        for await (const { sequence, text } of messages) {
          assert.equal(sequence, texts.push(text));
          if (text === 'end') break;
        }
        return texts;
      });
      const published = new Map<number, string>();
      await times(2, async (writer) => {
        const topic = topicOf(`p${writer}`);
        for (let i = 0; i < 12; i++) {
          if (writer === 0 && i === 4) cluster.inject(cluster.leader(), fault, 4000);
          const sequence = await topic.publish(`${writer}.${i}`).catch(() => undefined);
          if (sequence !== undefined) published.set(sequence, `${writer}.${i}`);
          await cluster.sleep(300);
        }
      });
      await cluster.sleep(5000);
      await client.topic('t').publish('end');
      const [first, second] = await Promise.all(readers);
      assert.deepEqual(first, second);
      assert.equal(new Set(first).size, first.length);
      assert.ok(published.size >= 16);
      for (const [sequence, text] of published) assert.equal(first[sequence - 1], text);
    },
  );
}
