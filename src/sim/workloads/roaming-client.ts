// A client that knows all members: it stays with one until that one is out of reach, and then asks
// another, or moves on without a reason. Only what surely had no effect, or never has one, is asked
// again: the answers must be those that the client library gives.

import { Code } from '../../base/errors.js';
import type { Prng } from '../../host/prng.js';
import { type ClientPort, type ClientRequest, UNREACHED } from './client-port.js';
import type { DirectAnswer } from '../world/direct-call.js';

const ATTEMPTS_MAX = 3;
const MOVE_ONE_IN = 15;
const READ = '/etcdserverpb.KV/Range';

export class RoamingClient implements ClientPort {
  private readonly ports: readonly ClientPort[];
  private readonly prng: Prng;
  private at: number;

  /** One port for each member; more may come. */
  constructor(ports: readonly ClientPort[], prng: Prng) {
    this.ports = ports;
    this.prng = prng;
    this.at = prng.below(ports.length);
  }

  call(request: ClientRequest, done: (answer: DirectAnswer) => void): void {
    if (this.prng.chance(1, MOVE_ONE_IN)) this.move();
    this.attempt(request, 1, done);
  }

  breakConnection(): void {
    for (const port of this.ports) port.breakConnection();
  }

  private attempt(request: ClientRequest, number: number, done: (answer: DirectAnswer) => void) {
    this.ports[this.at]?.call(request, (answer) => {
      const isAgain = answer.code === Code.unavailable && isHarmless(request, answer);
      if (answer.code === Code.unavailable || answer.code === Code.deadlineExceeded) this.move();
      if (isAgain && number < ATTEMPTS_MAX) this.attempt(request, number + 1, done);
      else done(answer);
    });
  }

  private move(): void {
    this.at = this.prng.below(this.ports.length);
  }
}

function isHarmless({ path }: ClientRequest, answer: DirectAnswer): boolean {
  return path === READ || answer === UNREACHED;
}
