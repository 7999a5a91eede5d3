// WebSockets as a client of plain bytes sees them: the handshake, messages in any number of frames,
// pings, goodbyes, and every way to break the rules.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { clientFrame, Socket } from '../../../test/doubles/websocket-client.js';
import { latin1 } from '../../base/bytes.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { Opcode } from '../../wire/websocket.js';
import { acceptWebSocket, type WebSocketConnection } from './websocket-connection.js';

/** A server that says each message again, and the client's end. */
function echoWorld(): { world: RpcWorld; told: string[]; sockets: WebSocketConnection[] } {
  const told: string[] = [];
  const sockets: WebSocketConnection[] = [];
  const crypto = createNodeCrypto();
  const world: RpcWorld = new RpcWorld({
    handle: (exchange) => {
      let message = '';
      const host = { crypto, timers: world.time };
      const socket = acceptWebSocket(exchange, host, undefined, {
        onMessageData: (bytes) => {
          message += latin1(bytes);
        },
        onMessageEnd: () => {
          told.push(message);
          socket?.send(Buffer.from(message), true);
          message = '';
        },
        onDrain: () => told.push('drain'),
        onClose: () => told.push('close'),
      });
      if (socket !== undefined) sockets.push(socket);
    },
  });
  return { world, told, sockets };
}

test('the handshake of the RFC, and messages in frames of any size', () => {
  const { world, told } = echoWorld();
  const client = new Socket(world);
  assert.match(
    client.head,
    /^HTTP\/1\.1 101 .*\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK\+xOo=/s,
  );
  for (const length of [0, 1, 125, 126, 65_535, 65_536]) {
    client.send(clientFrame(Opcode.text, 'x'.repeat(length)));
    const [frame] = client.take();
    assert.deepEqual([frame?.opcode, frame?.payload.length], [Opcode.text, length]);
  }
  client.send(clientFrame(Opcode.text, 'a', { isFinal: false }));
  client.send(clientFrame(Opcode.ping, 'are you there?'));
  client.send(clientFrame(Opcode.continuation, 'b', { isFinal: false }));
  // Byte by byte.
  for (const byte of clientFrame(Opcode.continuation, 'cd')) client.send(Uint8Array.of(byte));
  const answers = client.take().map(({ opcode, payload }) => `${opcode} ${payload}`);
  assert.deepEqual(answers, [`${Opcode.pong} are you there?`, `${Opcode.text} abcd`]);
  client.send(clientFrame(Opcode.close, '\u0003\u00e9bye'));
  assert.deepEqual(client.take(), [{ opcode: Opcode.close, payload: '\u0003\u00e9' }]);
  assert.equal(told.at(-1), 'close');
  assert.ok(client.hasEnded);
  world.time.advance(2000);
  assert.equal(world.http.connectionsCount(), 0);
});

test('a pause holds also what came with the last frame', () => {
  const { world, told, sockets } = echoWorld();
  const client = new Socket(world);
  const [socket] = sockets;
  socket?.pause();
  const frames = ['a', 'b', 'c'].map((text) => clientFrame(Opcode.text, text));
  client.send(Buffer.concat(frames));
  assert.deepEqual(told, []);
  const send = socket?.send.bind(socket);
  assert.ok(socket !== undefined && send !== undefined);
  // Whoever is told of a message has enough for now.
  socket.send = (piece, isLast) => {
    socket.pause();
    return send(piece, isLast);
  };
  client.send(clientFrame(Opcode.text, 'd'));
  for (const all of ['a', 'ab', 'abc', 'abcd', 'abcd']) {
    socket.resume();
    world.settle();
    assert.equal(told.join(''), all);
  }
  socket.resume();
  client.send(clientFrame(Opcode.close, ''));
  assert.equal(told.at(-1), 'close');
});

test('a handshake that is none', () => {
  const { world } = echoWorld();
  for (const headers of [
    'Sec-WebSocket-Version: 8\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n',
    'Sec-WebSocket-Version: 13\r\n',
    'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: short\r\n',
  ]) {
    const client = new Socket(world, headers);
    assert.match(client.head, /^HTTP\/1\.1 400 Bad Request\r\nSec-WebSocket-Version: 13\r\n/);
  }
});

test('who breaks the rules is told so, and the connection ends', () => {
  const rows: [name: string, bytes: Uint8Array, code: number][] = [
    ['no mask', Uint8Array.of(0x81, 0), 1002],
    ['a reserved bit', clientFrame(Opcode.text, '', { bits: 0x40 }), 1002],
    ['an opcode that is none', clientFrame(3, ''), 1002],
    ['a continuation of nothing', clientFrame(Opcode.continuation, ''), 1002],
    ['a ping in parts', clientFrame(Opcode.ping, '', { isFinal: false }), 1002],
    ['a long ping', clientFrame(Opcode.ping, 'x'.repeat(126)), 1002],
    ['a length longer than it needs', Uint8Array.of(0x81, 0xfe, 0, 5, 0, 0, 0, 0), 1002],
    ['a length of 2^63', Uint8Array.of(0x81, 0xff, 0x80, ...Array(11).fill(0)), 1002],
    ['half a code', clientFrame(Opcode.close, '\u0003'), 1002],
    ['a code that nobody may send', clientFrame(Opcode.close, '\u0003\u00ee'), 1002],
    ['a reason that is no text', clientFrame(Opcode.close, '\u0003\u00e8\u00ff'), 1007],
  ];
  for (const [name, bytes, code] of rows) {
    const { world, told } = echoWorld();
    const client = new Socket(world);
    client.send(bytes);
    const [goodbye] = client.take();
    const payload = String.fromCharCode(code >> 8, code & 255);
    assert.deepEqual(goodbye, { opcode: Opcode.close, payload }, name);
    assert.deepEqual(told, ['close'], name);
    assert.ok(client.hasEnded, name);
  }
  const { world } = echoWorld();
  const client = new Socket(world);
  client.send(clientFrame(Opcode.text, 'a', { isFinal: false }));
  client.send(clientFrame(Opcode.text, 'b'));
  assert.equal(client.take()[0]?.opcode, Opcode.close);
});

test('our goodbye, and a client that does not care', () => {
  const { world, told, sockets } = echoWorld();
  const client = new Socket(world);
  sockets[0]?.close();
  world.settle();
  assert.deepEqual(client.take(), [{ opcode: Opcode.close, payload: '\u0003\u00e8' }]);
  client.send(clientFrame(Opcode.text, 'still there'));
  world.time.advance(2000);
  assert.deepEqual(told, []);
  assert.equal(world.http.connectionsCount(), 0);
});
