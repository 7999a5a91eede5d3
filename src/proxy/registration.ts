// Keeps the key by which the other proxies know this one: under a lease, made anew when that has
// ended.

import type { Logger } from '../base/log.js';
import type { Caller, RequestOptions } from '../client/calls/calls.js';
import { EtcdError } from '../client/calls/etcd-error.js';
import type { KeySpace } from '../client/calls/keys.js';
import { Kv } from '../client/keyspace/kv.js';
import { openSession, type Session } from '../client/keyspace/session.js';
import type { TimerHandle } from '../host/host.js';
import { type Advertised, registryValue } from './proxy-cluster.js';

/** Between two attempts, as etcd has it. */
const PAUSE_MS = 1000;

export interface RegistrationOptions {
  readonly caller: Caller;
  readonly log: Logger;
  readonly registry: KeySpace;
  readonly own: Advertised;
  readonly ttlSeconds: number;
}

export class Registration {
  private readonly options: RegistrationOptions;
  private session: Session | undefined = undefined;
  private timer: TimerHandle | undefined = undefined;
  private isOver = false;

  constructor(options: RegistrationOptions) {
    this.options = options;
    void this.register();
  }

  /** Nobody is to find this proxy any more. */
  async end(): Promise<void> {
    this.isOver = true;
    this.timer?.cancel();
    // The lease ends by itself where this cannot be said.
    await this.session?.close({ timeoutMs: PAUSE_MS }).catch(() => undefined);
  }

  private async register(): Promise<void> {
    const { caller, log, registry, own, ttlSeconds } = this.options;
    const patient: RequestOptions = { timeoutMs: Number.POSITIVE_INFINITY };
    try {
      const session = await openSession(caller, { ttlSeconds, ...patient });
      this.session = session;
      const lease = session.id;
      await new Kv(caller, registry).put(own.url, registryValue(own), { lease, ...patient });
      log.info('registered session with lease', { addr: own.url, 'lease-ttl': ttlSeconds });
      session.signal.addEventListener('abort', () => this.registerLater(), { once: true });
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      if (this.isOver) return;
      log.error('failed to register this proxy', { addr: own.url, error });
      this.registerLater();
    }
  }

  private registerLater(): void {
    if (this.isOver) return;
    const { timers } = this.options.caller.connection.host;
    this.timer = timers.after(PAUSE_MS, () => void this.register());
  }
}
