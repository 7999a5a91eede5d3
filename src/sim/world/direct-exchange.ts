// An HTTP request between members without a network: the handler of the peer port sees an exchange,
// whoever asked gets the answer. Bodies are whole; nobody streams or upgrades here.

import { fail } from '../../base/assert.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import type { PeerAnswer, PeerQuestion } from '../../peer/ports.js';
import type { Body, BodyEvents, HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import type { Peer } from '../../rpc/server-call.js';

const PEER: Peer = {
  address: { kind: 'unix', path: 'direct' },
  certificate: undefined,
  secure: false,
};

export class DirectExchange implements HttpExchange {
  readonly method: string;
  readonly target: string;
  readonly path: string;
  readonly encodedPath: string;
  readonly query: string;
  readonly version = 'HTTP/1.1';
  readonly host: string;
  readonly peer = PEER;
  readonly headers: readonly string[];
  private readonly question: PeerQuestion;
  private readonly answered: (answer: PeerAnswer) => void;
  private isDone = false;

  constructor(question: PeerQuestion, answered: (answer: PeerAnswer) => void) {
    const [path = '', query = ''] = question.path.split('?');
    this.question = question;
    this.answered = answered;
    this.method = question.method;
    this.target = question.path;
    this.path = path;
    this.encodedPath = path;
    this.query = query;
    this.host = question.url.replace(/^.*:\/\//, '');
    this.headers = (question.headers ?? []).flatMap(([name, value]) => [name.toLowerCase(), value]);
  }

  header(name: string): string | undefined {
    return this.headerAll(name)[0];
  }

  headerAll(name: string): readonly string[] {
    const { headers = [] } = this.question;
    return headers.filter(([each]) => each.toLowerCase() === name).map(([, value]) => value);
  }

  readBody(limitBytes: number, done: (body: Body) => void): void {
    const { body = EMPTY_BYTES } = this.question;
    done(body.length > limitBytes ? 'too-large' : body.slice());
  }

  receive(events: BodyEvents): void {
    events.onData(this.question.body ?? EMPTY_BYTES);
    events.onEnd();
  }

  pause(): void {}

  resume(): void {}

  addHeaders(): void {
    fail('nothing stands in front of the handlers of members');
  }

  respond(status: number, headers: readonly HttpHeader[], body: Uint8Array): void {
    if (this.isDone) return;
    this.isDone = true;
    const values = new Map(headers.map(([name, value]) => [name.toLowerCase(), value]));
    this.answered({ status, header: (name) => values.get(name), body: body.slice() });
  }

  start(): void {
    fail('members answer each other in one piece');
  }

  write(): boolean {
    return fail('members answer each other in one piece');
  }

  onDrain(): void {}

  end(): void {
    fail('members answer each other in one piece');
  }

  /** Nobody hears of it: the question ends with its time. */
  abort(): void {
    this.isDone = true;
  }

  onClose(): void {}

  isOver(): boolean {
    return this.isDone;
  }

  upgrade(): never {
    return fail('members upgrade nothing here');
  }
}
