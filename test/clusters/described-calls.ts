// Calls any method from its description, over gRPC or the JSON gateway, with the same result shape.

import assert from 'node:assert/strict';
import http from 'node:http';
import http2 from 'node:http2';
import { createInterface } from 'node:readline';
import { GATEWAY_METHODS } from '../../src/api/gateway/gateway.js';
import type { MethodDescription } from '../../src/wire/description.js';
import { jsonOf } from '../contract/json-texts.js';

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
  readonly until?: string;
}

export class DescribedCalls {
  private readonly url: string;
  private readonly session: http2.ClientHttp2Session;

  constructor(url: string) {
    this.url = url;
    this.session = http2.connect(url).on('error', () => undefined);
    this.session.unref();
  }

  async grpc({ method, request, token, until }: DescribedCall): Promise<Outcome> {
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
        if (until !== undefined && json.includes(until)) return outcome;
      }
    }
    return outcome;
  }

  async gateway({ method, request, token, until }: DescribedCall): Promise<Outcome> {
    const outcome: Outcome = { messages: [], error: '' };
    const [route] = [...GATEWAY_METHODS].find(([, one]) => one === method) ?? assert.fail();
    const options = { method: 'POST', headers: { authorization: token }, agent: false };
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      const body = jsonOf(method.request, request);
      http
        .request(this.url + route, options, resolve)
        .on('error', reject)
        .end(body);
    });
    for await (const line of createInterface(response).on('error', () => undefined)) {
      const json = JSON.parse(line);
      const { code, message } = json.error?.code ? json.error : json;
      if (code === undefined) outcome.messages.push(json.result ?? json);
      else outcome.error = `${code} ${message}`;
      if (until !== undefined && line.includes(until)) break;
    }
    response.destroy();
    return outcome;
  }
}
