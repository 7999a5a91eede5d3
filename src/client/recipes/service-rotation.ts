// Chooses the instance for each attempt of a balancer, and ejects those that keep failing.
//
// An ejected instance is the last resort of a request, so ejection never makes a request fail.

import type { Clock, Random } from '../../host/host.js';
import type { Discovery } from './service-discovery.js';
import type { ServiceEndpoint } from './service-format.js';

interface Failures {
  count: number;
  ejectedUntilUs: number;
}

interface RotationHost {
  readonly clock: Clock;
  readonly random: Random;
}

const FAILURES_TO_EJECT = 3;

export class Rotation<Metadata> {
  private readonly host: RotationHost;
  private readonly discovery: Discovery<Metadata>;
  private readonly ejectMs: number;
  /** By address, for the listed instances whose last attempt failed. */
  private readonly failures = new Map<string, Failures>();
  private nextIndex: number;

  constructor(host: RotationHost, discovery: Discovery<Metadata>, ejectMs: number) {
    this.host = host;
    this.discovery = discovery;
    this.ejectMs = ejectMs;
    // Processes that start together must not all begin with the same instance.
    this.nextIndex = host.random.u32();
    discovery.onChange(() => {
      for (const address of this.failures.keys()) {
        if (!this.isListed(address)) this.failures.delete(address);
      }
    });
  }

  /** Returns an unsubscriber. */
  onChange(listener: () => void): () => void {
    return this.discovery.onChange(listener);
  }

  /** Undefined if every instance is among the addresses `tried`. */
  pick(tried: ReadonlySet<string>): ServiceEndpoint<Metadata> | undefined {
    const endpoint = (tried.size === 0 ? this.next() : undefined) ?? this.any(tried);
    const failures = endpoint && this.failures.get(endpoint.address);
    // After its pause an instance gets one request, and only a success brings it back.
    if (failures) this.ejectIfDue(failures);
    return endpoint;
  }

  succeeded(address: string): void {
    this.failures.delete(address);
  }

  failed(address: string): void {
    if (!this.isListed(address)) return;
    const failures = this.failures.get(address) ?? { count: 0, ejectedUntilUs: 0 };
    this.failures.set(address, failures);
    failures.count++;
    this.ejectIfDue(failures);
  }

  private next(): ServiceEndpoint<Metadata> | undefined {
    const { endpoints } = this.discovery;
    for (let step = 0; step < endpoints.length; step++) {
      const index = (this.nextIndex + step) % endpoints.length;
      if (this.isEjected(endpoints[index])) continue;
      this.nextIndex = index + 1;
      return endpoints[index];
    }
    return undefined;
  }

  /** At random, because neighbours in key order often share a host or a zone, and fail together. */
  private any(tried: ReadonlySet<string>): ServiceEndpoint<Metadata> | undefined {
    const untried = this.discovery.endpoints.filter(({ address }) => !tried.has(address));
    const admitted = untried.filter((endpoint) => !this.isEjected(endpoint));
    const choices = admitted.length > 0 ? admitted : untried;
    return choices.length > 0 ? choices[this.host.random.below(choices.length)] : undefined;
  }

  private ejectIfDue(failures: Failures): void {
    if (failures.count < FAILURES_TO_EJECT) return;
    failures.ejectedUntilUs = this.host.clock.monotonicUs() + this.ejectMs * 1000;
  }

  private isEjected({ address }: ServiceEndpoint<Metadata>): boolean {
    const failures = this.failures.get(address);
    return failures !== undefined && failures.ejectedUntilUs > this.host.clock.monotonicUs();
  }

  private isListed(address: string): boolean {
    const { discovery } = this;
    return (
      !discovery.signal.aborted && discovery.endpoints.some((each) => each.address === address)
    );
  }
}
