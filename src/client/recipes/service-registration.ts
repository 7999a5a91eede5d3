// `service.register`: an entry that exists while its instance is healthy, until it is closed.

import { Code } from '../../base/errors.js';
import { warnOnce } from '../../host/warnings.js';
import { outlastingAccessLoss } from '../calls/access-loss.js';
import {
  asBoolean,
  asCount,
  asFunction,
  asIs,
  asName,
  checkOptions,
  REQUEST_CHECKS,
} from '../calls/arguments.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { clientError } from '../calls/etcd-error.js';
import type { KeySpace } from '../calls/keys.js';
import { newLifetime, whileLinked } from '../calls/signals.js';
import { CLOSED } from '../calls/statuses.js';
import { bounded, sleep, withDeadline } from '../calls/waits.js';
import { Shutdown } from '../keyspace/shutdown.js';
import { ServiceEntry } from './service-entry.js';
import { dnsLabelOf, dnsRecordOf, entryValue, type UntypedMetadata } from './service-format.js';

export interface RegisterOptions<Metadata = UntypedMetadata> extends RequestOptions {
  /** The last part of the key; the address by default. */
  readonly id?: string | undefined;
  /** Stored as JSON. */
  readonly metadata?: Metadata | undefined;
  /** How long the entry outlives this process; 60 by default. */
  readonly ttlSeconds?: number | undefined;
  /** The entry is removed while this returns false, throws, or takes over 5 s. */
  readonly healthCheck?: ((signal: AbortSignal) => unknown) | undefined;
  /** The pause between two health checks; 5000 by default. */
  readonly healthIntervalMs?: number | undefined;
  /** Also stores the fields that CoreDNS reads, and makes the default `id` a DNS label. */
  readonly coreDns?: boolean | undefined;
}

export interface Registration<Metadata = UntypedMetadata> {
  readonly key: string;
  /** Aborts on `close()`, and when registering again fails permanently. */
  readonly signal: AbortSignal;
  /** Replaces the metadata. An unhealthy instance stays unlisted. */
  update(metadata: Metadata | undefined, options?: RequestOptions): Promise<void>;
  /** Removes the entry. */
  close(options?: RequestOptions): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

type HealthCheck = (signal: AbortSignal) => unknown;

const HEALTH_INTERVAL_MS = 5000;
const HEALTH_TIMEOUT_MS = 5000;

const REGISTER_CHECKS = {
  id: asName,
  metadata: asIs,
  ttlSeconds: asCount,
  healthCheck: asFunction,
  healthIntervalMs: asCount,
  coreDns: asBoolean,
  ...REQUEST_CHECKS,
};

export async function register<Metadata>(
  { caller, space, name }: { caller: Caller; space: KeySpace; name: string },
  address: string,
  given: RegisterOptions<Metadata> | undefined,
): Promise<Registration<Metadata>> {
  const options = checkOptions(given, REGISTER_CHECKS);
  asName(address, 'address');
  const instance = { address, record: options.coreDns ? dnsRecordOf(address) : undefined };
  const key = `${name}/${options.id ?? (options.coreDns ? dnsLabelOf(address) : address)}`;
  space.key(key, 'options.id');
  const value = entryValue(instance, options.metadata, 'options.metadata');
  const entry = new ServiceEntry(caller, space, { key, value, ttlSeconds: options.ttlSeconds });
  const registrar = new Registrar(caller, entry, `the registration ${JSON.stringify(key)}`);
  await registrar.start(options);
  const update = async (metadata: Metadata | undefined, limits?: RequestOptions): Promise<void> =>
    registrar.update(entryValue(instance, metadata, 'metadata'), checkOptions(limits));
  const close = async (limits?: RequestOptions): Promise<void> =>
    registrar.close(checkOptions(limits));
  const dispose = (): Promise<void> => caller.part(Shutdown).dispose('a registration', close());
  return { key, signal: registrar.signal, update, close, [Symbol.asyncDispose]: dispose };
}

/** Runs one background task at a time, which either maintains the entry or withdraws it. */
class Registrar {
  private readonly caller: Caller;
  private readonly entry: ServiceEntry;
  private readonly subject: string;
  private readonly ended = newLifetime();
  private task = new AbortController();
  private isHealthy = true;
  private isRemoved = false;
  readonly signal: AbortSignal = this.ended.signal;

  constructor(caller: Caller, entry: ServiceEntry, subject: string) {
    this.caller = caller;
    this.entry = entry;
    this.subject = subject;
  }

  async start(options: RegisterOptions<unknown>): Promise<void> {
    const { caller, fail } = this;
    const { healthCheck, healthIntervalMs = HEALTH_INTERVAL_MS } = options;
    caller.wakeOnClose.add(this.onClientClosed);
    try {
      await withDeadline(caller, caller.withTimeout(options), this.signal, async (limits) => {
        if (healthCheck) this.isHealthy = await this.check(healthCheck, limits.signal);
        if (this.isHealthy) await this.entry.publish(limits);
      });
    } catch (error) {
      fail(error);
      throw error;
    }
    this.startTask();
    if (healthCheck) this.followHealth(healthCheck, healthIntervalMs).catch(fail);
  }

  update(value: string, options: RequestOptions): Promise<void> {
    return withDeadline(this.caller, this.caller.withTimeout(options), this.signal, (limits) =>
      this.entry.update(value, limits),
    );
  }

  async close(options: RequestOptions): Promise<void> {
    const { caller } = this;
    this.end(clientError(Code.canceled, 'closed', 'the registration was closed'));
    if (this.isRemoved || caller.isClosed()) return;
    // The registration's own signal has just aborted, and must not cancel the removal.
    const signal = options.signal === this.signal ? undefined : options.signal;
    await withDeadline(caller, caller.withTimeout({ ...options, signal }), undefined, (limits) =>
      this.entry.withdraw(limits),
    );
    this.isRemoved = true;
  }

  private async followHealth(healthCheck: HealthCheck, intervalMs: number): Promise<never> {
    for (;;) {
      await sleep(this.caller, intervalMs, this.signal);
      const isHealthy = await this.check(healthCheck, this.signal);
      if (isHealthy === this.isHealthy) continue;
      this.isHealthy = isHealthy;
      this.startTask();
    }
  }

  /** Rejects only if the registration has ended. */
  private async check(healthCheck: HealthCheck, signal: AbortSignal | undefined): Promise<boolean> {
    const { caller } = this;
    // An unhealthy instance sends no request that would notice the end of its embedded server.
    if (caller.isClosed()) throw caller.connection.errorOf(CLOSED);
    const run = async (limits: RequestOptions): Promise<unknown> =>
      // `withDeadline` always provides a signal.
      healthCheck(limits.signal as AbortSignal);
    try {
      const options = { timeoutMs: HEALTH_TIMEOUT_MS, signal };
      const result = await withDeadline(caller, options, undefined, (limits) =>
        bounded(caller, run(limits), limits),
      );
      return result !== false;
    } catch (error) {
      signal?.throwIfAborted();
      // Otherwise a mistake in the check would keep the instance unlisted without a trace.
      if (this.isHealthy)
        warnOnce(`etcdclient: ${this.subject} is unlisted; its health check failed with ${error}`);
      return false;
    }
  }

  private startTask(): void {
    const { caller, entry, subject, isHealthy } = this;
    this.task.abort();
    const task = new AbortController();
    this.task = task;
    whileLinked(task, [this.signal], (signal) =>
      outlastingAccessLoss(caller, subject, { signal }, () =>
        isHealthy ? entry.maintain(signal) : entry.withdraw({ signal }),
      ),
    ).catch((error) => {
      if (!task.signal.aborted) this.fail(error);
    });
  }

  private readonly fail = (error: unknown): void => {
    if (this.signal.aborted) return;
    this.end(error);
    this.close({}).catch(() => undefined);
  };

  private readonly onClientClosed = (): void => this.end(this.caller.connection.errorOf(CLOSED));

  private end(reason: unknown): void {
    this.caller.wakeOnClose.delete(this.onClientClosed);
    this.ended.abort(reason);
    this.entry.abandon();
  }
}
