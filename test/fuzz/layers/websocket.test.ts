// Broken WebSocket frames at the reader of the gateway's sockets, in pieces as a connection brings
// them: it tells what the plainest reader finds in the whole, up to the first broken rule, and
// nothing after its goodbye.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Prng } from '../../../src/host/prng.js';
import { Opcode, WebSocketReader } from '../../../src/wire/websocket.js';
import { clientFrame } from '../../doubles/websocket-client.js';
import { fuzz, joined, pick, shuffle, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const LENGTHS = [0, 1, 5, 125, 126, 127, 300, 65_535, 65_536];
const CODES = [
  '',
  '\u0003',
  '\u0003\u00e8',
  '\u0003\u00e8bye',
  '\u0003\u00ee',
  '\u000f\u00a0\u00ff',
];

/** Whole messages, parted ones with pings in between, sometimes a goodbye. */
function frames(random: Prng): Uint8Array[] {
  const list: Uint8Array[] = [];
  for (let count = 1 + random.below(4); count > 0; count--) {
    const parts = 1 + random.below(3);
    for (let part = 0; part < parts; part++) {
      const opcode = part === 0 ? pick([Opcode.text, Opcode.binary], random) : Opcode.continuation;
      const length = random.chance(1, 400) ? pick(LENGTHS, random) : random.below(20);
      const payload = String.fromCharCode(97 + random.below(26)).repeat(length);
      list.push(clientFrame(opcode, payload, { isFinal: part === parts - 1 }));
      if (random.chance(1, 4)) list.push(clientFrame(pick([9, 10], random), 'ping'));
    }
  }
  if (random.chance(1, 4)) list.push(clientFrame(Opcode.close, pick(CODES, random)));
  return list;
}

/** What a reader tells of these pieces. */
function told(pieces: readonly Uint8Array[]): { events: string[]; code: number | undefined } {
  const events: string[] = [];
  let data = '';
  let code: number | undefined;
  const isOpen = (): void => assert.equal(code, undefined, 'nothing follows a goodbye');
  const reader = new WebSocketReader({
    onMessageData: (bytes) => {
      isOpen();
      data += Buffer.from(bytes).toString('latin1');
    },
    onMessageEnd: () => {
      isOpen();
      events.push(`message ${data}`);
      data = '';
    },
    onPing: (payload) => {
      isOpen();
      events.push(`ping ${Buffer.from(payload).toString('latin1')}`);
    },
    onGoodbye: (why) => {
      isOpen();
      code = why;
    },
  });
  for (const piece of pieces) {
    // A socket's buffer, which is written over once it was told.
    const bytes = piece.slice();
    for (let at = 0; at < bytes.length; ) at = reader.receive(bytes, at);
    bytes.fill(0);
  }
  return { events, code };
}

/** The rules of RFC 6455, one after the other, on bytes that are all there. */
function plainly(bytes: Buffer): { events: string[]; isBroken: boolean } {
  const events: string[] = [];
  let message: string | undefined;
  for (let at = 0; at + 2 <= bytes.length; ) {
    const first = bytes.readUInt8(at);
    const second = bytes.readUInt8(at + 1);
    const opcode = first & 15;
    const isFinal = first >= 128;
    if ((first & 0x70) !== 0 || second < 128) return { events, isBroken: true };
    const form = second - 128;
    const start = at + 2 + (form === 126 ? 2 : form === 127 ? 8 : 0);
    if (start + 4 > bytes.length) break;
    let length = BigInt(form);
    if (form === 126) length = BigInt(bytes.readUInt16BE(at + 2));
    if (form === 127) length = bytes.readBigUInt64BE(at + 2);
    const isControl = opcode >= 8;
    const isKnown = [0, 1, 2, 8, 9, 10].includes(opcode);
    const isShortest = form < 126 || length >= (form === 126 ? 126n : 65_536n);
    const isSound = isControl
      ? isFinal && length < 126n
      : (opcode === 0) === (message !== undefined) && length < 2n ** 53n;
    if (!isKnown || !isShortest || !isSound) return { events, isBroken: true };
    const end = start + 4 + Number(length);
    if (end > bytes.length) break;
    const payload = bytes.subarray(start + 4, end).map((byte, i) => {
      return byte ^ bytes.readUInt8(start + (i & 3));
    });
    const text = Buffer.from(payload).toString('latin1');
    if (opcode === 8) return { events, isBroken: false };
    if (opcode === 9) events.push(`ping ${text}`);
    if (!isControl) message = (message ?? '') + text;
    if (!isControl && isFinal) {
      events.push(`message ${message}`);
      message = undefined;
    }
    at = end;
  }
  return { events, isBroken: false };
}

test(`WebSocket: frames (SEED=${SEED})`, () => {
  fuzz('WebSocket', 'keep to the rules', (random) => {
    const list = frames(random);
    if (random.chance(1, 4)) shuffle(list, random);
    const whole = joined(...list);
    const bytes = random.chance(1, 2) ? wound(whole, random) : whole;
    const pieces: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; ) {
      const end = at + 1 + random.below(random.chance(1, 2) ? 8 : bytes.length);
      pieces.push(bytes.subarray(at, end));
      at = end;
    }
    const { events, code } = told(pieces);
    const plain = plainly(Buffer.from(bytes));
    assert.deepEqual(events, plain.events);
    if (plain.isBroken) assert.equal(code, 1002);
    return !plain.isBroken;
  });
});
