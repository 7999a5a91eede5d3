// The pace of background requests, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pacer } from './pacer.js';

function start(t) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const document = { hidden: false };
  Object.assign(globalThis, { document });
  t.after(() => Reflect.deleteProperty(globalThis, 'document'));
  const pacer = new Pacer();
  const sent = [];
  const send = (name, signal) => void pacer.admit(signal).then(() => sent.push(name));
  const after = async (ms) => {
    for (let i = 0; i < ms; i += 50) t.mock.timers.tick(50);
    await new Promise(setImmediate);
    return sent.splice(0).join('');
  };
  return { pacer, document, send, after, paced: () => pacer.pace(new AbortController().signal) };
}

test('paced requests leave in order, three a second, and others at once', async (t) => {
  const { send, after, paced } = start(t);
  for (const name of 'abcde') send(name, paced());
  assert.equal(await after(0), 'a');
  send('U', new AbortController().signal);
  send('V', undefined);
  assert.equal(await after(0), 'UV');
  assert.equal(await after(1000), 'bc');
  assert.equal(await after(2000), 'de');
  send('f', paced());
  assert.equal(await after(0), 'f');
});

test('a hidden tab holds them until it is visible, or they are released or canceled', async (t) => {
  const { pacer, document, send, after, paced } = start(t);
  const [released, canceled] = [paced(), new AbortController()];
  document.hidden = true;
  send('a', paced());
  send('b', released);
  send('c', pacer.pace(canceled.signal));
  assert.equal(await after(60_000), '');
  pacer.release(released);
  assert.equal(await after(0), 'b');
  send('d', released);
  assert.equal(await after(0), 'd');
  canceled.abort();
  assert.equal(await after(400), 'c');
  document.hidden = false;
  assert.equal(await after(400), 'a');
});
