// Calls any method from its description, over gRPC, the JSON gateway or a WebSocket, with the same
// result shape.

import assert from 'node:assert/strict';
import http from 'node:http';
import http2 from 'node:http2';
import type { Duplex } from 'node:stream';
import { createInterface } from 'node:readline';
import { GATEWAY_METHODS } from '../../src/api/gateway/gateway.js';
import type { MethodDescription } from '../../src/wire/description.js';
import { jsonOf } from '../harness/inputs/json-texts.js';
import { serverFrames } from '../doubles/websocket-client.js';

export interface Outcome {
  /** In the JSON of the gateway. */
  readonly messages: unknown[];
  /** Code and message; empty after success. */
  error: string;
}

export interface DescribedCall {
  readonly method: MethodDescription;
  readonly request: Uint8Array;
  readonly token?: string;
  /** Ends an endless stream after the first message whose JSON contains this. */
  readonly until?: string | RegExp;
  readonly onMessage?: (json: string) => void;
  /** The gateway's path; by default the first one of the method. */
  readonly route?: string;
}

export const WEBSOCKET_HEADERS = {
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
};
const CLOSE_OPCODE = 8;

/** A text message with a mask of zeros, which leaves the payload as it is. */
export function webSocketMessage(text: string): Buffer {
  const payload = Buffer.from(text);
  const lengthBytes = payload.length < 126 ? 0 : payload.length < 65_536 ? 2 : 8;
  const head = Buffer.alloc(2 + lengthBytes + 4);
  head.set([0x81, 0x80 | { 0: payload.length, 2: 126, 8: 127 }[lengthBytes]]);
  if (lengthBytes === 2) head.writeUInt16BE(payload.length, 2);
  if (lengthBytes === 8) head.writeUInt32BE(payload.length, 6);
  return Buffer.concat([head, payload]);
}

export function routesOf(method: MethodDescription): string[] {
  return [...GATEWAY_METHODS].filter(([, one]) => one.path === method.path).map(([route]) => route);
}

function addLine(outcome: Outcome, line: string): void {
  const json = JSON.parse(line);
  const { code, message } = json.error?.code ? json.error : json;
  if (code === undefined) outcome.messages.push(json.result ?? json);
  else outcome.error = `${code} ${message}`;
}

/** Reports a message, and returns whether the call ends with it. */
function receive({ until, onMessage }: DescribedCall, json: string): boolean {
  onMessage?.(json);
  return typeof until === 'string' ? json.includes(until) : until?.test(json) === true;
}

export class DescribedCalls {
  private readonly url: string;
  private readonly session: http2.ClientHttp2Session;

  constructor(url: string, tls?: http2.SecureClientSessionOptions) {
    this.url = url;
    this.session = http2.connect(url, tls).on('error', () => undefined);
    this.session.unref();
  }

  async grpc(call: DescribedCall): Promise<Outcome> {
    const { method, request, token } = call;
    const outcome: Outcome = { messages: [], error: '' };
    const head = { ':method': 'POST', ':path': method.path, 'content-type': 'application/grpc' };
    const stream = this.session.request({ ...head, te: 'trailers', token });
    const takeStatus = (fields: http2.IncomingHttpHeaders): void => {
      const { 'grpc-status': code = '0', 'grpc-message': message } = fields;
      if (code !== '0') outcome.error = `${code} ${decodeURIComponent(String(message))}`;
    };
    const frame = Buffer.concat([Buffer.alloc(5), request]);
    frame.writeUInt32BE(request.length, 1);
    stream.on('response', takeStatus).on('trailers', takeStatus).end(frame);
    let rest = Buffer.alloc(0);
    for await (const chunk of stream) {
      rest = Buffer.concat([rest, chunk]);
      while (rest.length >= 5 && rest.length >= 5 + rest.readUInt32BE(1)) {
        const end = 5 + rest.readUInt32BE(1);
        const json = jsonOf(method.response, rest.subarray(5, end));
        rest = rest.subarray(end);
        outcome.messages.push(JSON.parse(json));
        if (receive(call, json)) return outcome;
      }
    }
    return outcome;
  }

  async gateway(call: DescribedCall): Promise<Outcome> {
    const { method, request, token, route = routesOf(method)[0] ?? assert.fail() } = call;
    const outcome: Outcome = { messages: [], error: '' };
    const headers = token === undefined ? {} : { authorization: token };
    const options = { method: 'POST', headers, agent: false };
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      const body = jsonOf(method.request, request);
      http
        .request(this.url + route, options, resolve)
        .on('error', reject)
        .end(body);
    });
    for await (const line of createInterface(response).on('error', () => undefined)) {
      addLine(outcome, line);
      if (receive(call, line)) break;
    }
    response.destroy();
    return outcome;
  }

  /** Without `onMessage`, it ends after the first response. */
  async webSocket(call: DescribedCall): Promise<Outcome> {
    const { method, request, token, route = routesOf(method)[0] } = call;
    const outcome: Outcome = { messages: [], error: '' };
    const protocol = token && { 'sec-websocket-protocol': `Bearer, ${token}` };
    const options = { headers: { ...WEBSOCKET_HEADERS, ...protocol }, agent: false };
    const [socket, head] = await new Promise<[Duplex, Buffer]>((resolve, reject) => {
      http
        .get(this.url + route, options)
        .on('upgrade', (_response, upgraded, first) => resolve([upgraded, first]))
        .on('response', ({ statusCode }) => reject(new Error(`no upgrade: ${statusCode}`)))
        .on('error', reject);
    });
    socket.unshift(head);
    socket.write(webSocketMessage(jsonOf(method.request, request)));
    let rest: Buffer = Buffer.alloc(0);
    let text = '';
    for await (const chunk of socket) {
      const received = serverFrames(Buffer.concat([rest, chunk]));
      rest = received.rest;
      for (const { opcode, payload } of received.frames) {
        if (opcode === CLOSE_OPCODE) return outcome;
        text += payload;
        // A long response comes in fragments.
        if (text.split('{').length !== text.split('}').length) continue;
        addLine(outcome, text);
        if (call.onMessage === undefined || receive(call, text)) return outcome;
        text = '';
      }
    }
    return outcome;
  }
}
