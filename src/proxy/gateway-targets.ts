// Where the gateway may send a client: the endpoints, how they share the clients, and which of them
// cannot be reached.
//
// - The lowest priority class that answers takes all clients, in proportion to its weights; equal
//   weights take turns. A weight of 0 among others means next to nothing (RFC 2782).
// - Who refuses a connection is out until it is asked again, after `retryDelayMs`. Who is slow to
//   answer is asked after the others.
// - Where nobody is left those that are out are asked all the same: a cluster that comes back is
//   reached at once, not when the delay is over.
// The log hears of each change, and of nothing else.

import { CLIENT_CONNECT_TIMEOUT_MS } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import { durationText } from '../base/quantities.js';
import type { Host, Network, NetworkError, TimerHandle } from '../host/host.js';
import { hostAndPort } from '../wire/ip-address.js';

export interface GatewayEndpoint {
  readonly host: string;
  readonly port: number;
  /** As in DNS: lower ones are preferred. */
  readonly priority: number;
  readonly weight: number;
}

export interface TargetPorts {
  readonly host: Pick<Host, 'timers'> & { readonly network: Pick<Network, 'listen' | 'connect'> };
  readonly log: Logger;
  readonly retryDelayMs: number;
}

type Health = 'active' | 'slow' | 'inactive';
/** In the order in which they are asked. */
const HEALTHS: readonly Health[] = ['active', 'slow', 'inactive'];
/** What a weight of 1 is worth beside one of 0. */
const WEIGHT_SHARE = 100;

export class Target {
  readonly endpoint: GatewayEndpoint;
  readonly text: string;
  health: Health = 'active';
  /** What it has not had of its share yet. */
  credit = 0;
  retry: TimerHandle | undefined = undefined;

  constructor(endpoint: GatewayEndpoint) {
    this.endpoint = endpoint;
    const { host, port } = endpoint;
    this.text = hostAndPort({ host, port });
  }
}

export class GatewayTargets {
  private readonly ports: TargetPorts;
  private readonly targets: readonly Target[];

  constructor(ports: TargetPorts, endpoints: readonly GatewayEndpoint[]) {
    this.ports = ports;
    this.targets = endpoints.map((endpoint) => new Target(endpoint));
  }

  texts(): readonly string[] {
    return this.targets.map((target) => target.text);
  }

  /** Whose turn it is among those that were not asked yet. */
  next(asked: ReadonlySet<Target>): Target | undefined {
    const left = this.targets.filter((target) => !asked.has(target));
    for (const health of HEALTHS) {
      const alike = left.filter((target) => target.health === health);
      if (alike.length > 0) return chosenOf(alike);
    }
    return undefined;
  }

  answered(target: Target): void {
    target.retry?.cancel();
    target.retry = undefined;
    if (target.health === 'inactive') this.ports.log.info('activated', { address: target.text });
    target.health = 'active';
  }

  delayed(target: Target): void {
    if (target.health === 'active') target.health = 'slow';
  }

  refused(target: Target, error: NetworkError | undefined): void {
    const { host, log, retryDelayMs } = this.ports;
    if (target.health !== 'inactive') {
      const interval = durationText(retryDelayMs * 1000);
      const fields = { address: target.text, interval, error: error?.message };
      log.warn('deactivated endpoint', fields);
    }
    target.health = 'inactive';
    target.retry ??= host.timers.after(retryDelayMs, () => this.probe(target));
  }

  private probe(target: Target): void {
    target.retry = undefined;
    const { host, port } = target.endpoint;
    const options = { timeoutMs: CLIENT_CONNECT_TIMEOUT_MS };
    this.ports.host.network.connect({ kind: 'tcp', host, port }, options, (error, connection) => {
      connection?.reset();
      if (connection === undefined) this.refused(target, error);
      else this.answered(target);
    });
  }
}

/** Each gets its share; who has waited longest for it is next. */
function chosenOf(alike: readonly Target[]): Target | undefined {
  const priority = Math.min(...alike.map(({ endpoint }) => endpoint.priority));
  const candidates = alike.filter(({ endpoint }) => endpoint.priority === priority);
  let chosen: Target | undefined;
  let shares = 0;
  for (const target of candidates) {
    const share = Math.max(1, target.endpoint.weight * WEIGHT_SHARE);
    shares += share;
    target.credit += share;
    if (chosen === undefined || target.credit > chosen.credit) chosen = target;
  }
  if (chosen !== undefined) chosen.credit -= shares;
  return chosen;
}
