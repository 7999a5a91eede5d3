// Where the cluster is: the endpoints that were given, and with `--endpoints-auto-sync-interval`
// the members that it has now. Source: etcd client/v3/client.go (Sync).

import type { Logger } from '../base/log.js';
import { clusterMethods } from '../wire/gen/methods.js';
import { callWith } from '../client/calls/call-port.js';
import type { Connection } from '../client/transport/connection.js';
import type { Endpoint } from '../client/calls/endpoint.js';
import type { TimerHandle } from '../host/host.js';
import type { MemberListResponse } from '../wire/gen/etcdserverpb.js';

export interface EndpointSyncOptions {
  readonly connection: Connection;
  readonly log: Logger;
  readonly endpoints: readonly Endpoint[];
  /** 0: they stay. */
  readonly intervalMs: number;
  /** undefined: the URL is none. */
  readonly endpointOf: (url: string) => Endpoint | undefined;
}

export class EndpointSync {
  private readonly options: EndpointSyncOptions;
  endpoints: readonly Endpoint[];
  /** Those that the log has told of. */
  private urls = '';
  private timer: TimerHandle | undefined = undefined;

  constructor(options: EndpointSyncOptions) {
    this.options = options;
    this.endpoints = options.endpoints;
    if (options.intervalMs > 0) this.askLater();
  }

  stop(): void {
    this.timer?.cancel();
  }

  private askLater(): void {
    const { connection, intervalMs } = this.options;
    this.timer = connection.host.timers.after(intervalMs, () => this.ask());
  }

  private ask(): void {
    const { connection, intervalMs, log } = this.options;
    const { memberList } = clusterMethods;
    const request = memberList.encode(memberList.create({ linearizable: true }));
    const options = { timeoutMs: intervalMs };
    callWith(connection, memberList, request, options, memberList.decode, (status, answer) => {
      if (answer !== undefined) this.take(answer);
      else log.warn('failed to list cluster members', { error: status.message });
      this.askLater();
    });
  }

  /** Learners serve next to nothing, and who has not started has no addresses. */
  private take({ members }: MemberListResponse): void {
    const { connection, endpointOf, log } = this.options;
    const urls = members.flatMap(({ isLearner, clientUrls }) => (isLearner ? [] : clientUrls));
    const endpoints = urls.flatMap((url) => endpointOf(url) ?? []);
    if (endpoints.length === 0) return;
    if (urls.join() !== this.urls) log.info('synced cluster endpoints', { endpoints: urls });
    this.urls = urls.join();
    this.endpoints = endpoints;
    connection.setEndpoints(endpoints);
  }
}
