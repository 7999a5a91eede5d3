// How a simulated client reaches the member: over the direct seam, or as a client on a host of its
// own. Either way each call ends exactly once, at the latest when its time is up.

import { Code } from '../../base/errors.js';
import { Connection } from '../../client/transport/connection.js';
import { kvMethods } from '../../wire/gen/methods.js';
import type { Prng } from '../../host/prng.js';
import type { DirectAnswer } from '../world/direct-call.js';
import type { SimHost } from '../world/sim-host.js';
import type { DirectRequest, SimulatedMember } from '../simulated-member.js';
import type { World } from '../world/world.js';

export interface ClientRequest {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly timeoutMs: number;
  /** Of the caller's login, on the direct seam. */
  readonly token?: string | undefined;
}

export interface ClientPort {
  call(request: ClientRequest, done: (answer: DirectAnswer) => void): void;
  /** The connection breaks; calls under way end. */
  breakConnection(): void;
}

const NO_BYTES = new Uint8Array(0);
/** The request never left the client. */
export const UNREACHED: DirectAnswer = {
  code: Code.unavailable,
  message: 'the member does not serve',
  bytes: NO_BYTES,
};
const LOST: DirectAnswer = {
  code: Code.unavailable,
  message: 'the connection is lost',
  bytes: NO_BYTES,
};
const LATE: DirectAnswer = {
  code: Code.deadlineExceeded,
  message: 'the client waited long enough',
  bytes: NO_BYTES,
};

const LATENCY_US_MAX = 400;
/** One way in so many is slow. */
const SLOW_ONE_IN = 100;
const SLOW_US_MAX = 30_000;

export class DirectClient implements ClientPort {
  private readonly world: World;
  private readonly member: SimulatedMember;
  private readonly prng: Prng;
  private readonly underWay = new Set<() => void>();

  constructor(world: World, member: SimulatedMember, prng: Prng) {
    this.world = world;
    this.member = member;
    this.prng = prng;
  }

  call(request: ClientRequest, done: (answer: DirectAnswer) => void): void {
    let isOver = false;
    let running: DirectRequest | undefined;
    const end = (answer: DirectAnswer): void => {
      if (isOver) return;
      isOver = true;
      this.underWay.delete(lose);
      timeout.isCancelled = true;
      done(answer);
    };
    const lose = (): void => {
      running?.cancel();
      end(LOST);
    };
    const timeout = this.world.after(request.timeoutMs * 1000, () => {
      running?.cancel();
      end(LATE);
    });
    this.underWay.add(lose);
    this.world.after(this.latencyUs(), () => {
      if (isOver) return;
      running = this.member.call(request, (answer) =>
        this.world.after(this.latencyUs(), () => end(answer)),
      );
      if (running === undefined) this.world.after(this.latencyUs(), () => end(UNREACHED));
    });
  }

  breakConnection(): void {
    for (const lose of [...this.underWay]) lose();
  }

  private latencyUs(): number {
    const usualUs = this.prng.below(LATENCY_US_MAX);
    return this.prng.chance(1, SLOW_ONE_IN) ? usualUs + this.prng.below(SLOW_US_MAX) : usualUs;
  }
}

const RECEIVE_BYTES_MAX = 16 * 1024 * 1024;
const CONNECT_TIMEOUT_MS = 2000;
const READ = kvMethods.range.path;

/** The core of the client library: it connects anew by itself, and repeats what does no harm. */
export class NetworkClient implements ClientPort {
  private readonly connection: Connection;

  constructor(host: SimHost, address: { readonly host: string; readonly port: number }) {
    const authority = `${address.host}:${address.port}`;
    this.connection = new Connection({
      host,
      endpoints: [
        { text: authority, address: { kind: 'tcp', ...address }, authority, tls: undefined },
      ],
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      receiveBytesMax: RECEIVE_BYTES_MAX,
      keepalive: { intervalMs: 10_000, timeoutMs: 6000 },
      account: undefined,
    });
  }

  call(request: ClientRequest, done: (answer: DirectAnswer) => void): void {
    const { path, bytes, timeoutMs } = request;
    const target = { path, isRepeatable: path === READ };
    this.connection.unary(target, bytes, { timeoutMs }, (status, message) =>
      done({ code: status.code, message: status.message, bytes: message }),
    );
  }

  /** The simulated network breaks connections itself. */
  breakConnection(): void {}
}
