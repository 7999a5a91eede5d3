// Every kind of request through one clientv3 and one HTTP client, and a count of what goes wrong.

import { fromUtf8, utf8 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import type { Host } from '../../host/host.js';
import type { GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import { HttpClient } from '../../rpc/http/http-client.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { kvMethods, leaseMethods, lockMethods } from '../../wire/gen/methods.js';
import { CLIENT_PORT } from '../profile.js';
import {
  RoundRobinClient,
  type RoundRobinOptions,
  type WatchProgress,
} from './round-robin-client.js';

export interface MixedLoadOptions extends RoundRobinOptions {
  readonly timeoutMs: number;
  /** The key that it writes, and the name of its lock. */
  readonly name: string;
  readonly members: readonly string[];
  /** The first is renewed over gRPC, and the second over HTTP. The third outlives the run. */
  readonly leases: readonly bigint[];
}

export class MixedLoad {
  /** What has failed, as "kind of request: reason". */
  readonly failures: string[] = [];
  requests = 0;
  readonly grpc: RoundRobinClient;
  private readonly options: MixedLoadOptions;
  private readonly http: HttpClient;
  private watch: WatchProgress | undefined;
  private lastRevision = 0;
  private renew: (() => void) | undefined;
  private isRenewalOpen = false;
  private httpMember = 0;
  private locks = 0;

  constructor(host: Host, options: MixedLoadOptions) {
    const { network, clock, timers } = host;
    this.options = options;
    this.grpc = new RoundRobinClient(host, options.members, options);
    this.http = new HttpClient({
      network,
      clock,
      timers,
      connectTimeoutMs: 1000,
      idleConnectionsMax: 99,
    });
    this.grpc.logIn(() => {
      this.watch = this.grpc.watch(options.name);
    });
  }

  /** Sends one request of each kind, without waiting for earlier ones. */
  send(): void {
    const { grpc } = this;
    const { name: key, leases } = this.options;
    grpc.call(kvMethods.put, { key }, (status, response) => {
      this.count('put', status);
      this.lastRevision = Math.max(this.lastRevision, response?.header?.revision ?? 0);
    });
    for (const serializable of [false, true]) {
      const requestRange = pb.newRangeRequest({ key, serializable });
      const success = [pb.newRequestOp({ requestRange })];
      const kind = serializable ? 'serializable ' : '';
      grpc.call(kvMethods.range, requestRange, (status) => this.count(`${kind}get`, status));
      grpc.call(kvMethods.txn, { success }, (status) => this.count(`${kind}Txn`, status));
    }
    const lock = { name: `${key}/${this.locks++}`, lease: leases[2] };
    grpc.call(lockMethods.lock, lock, (status) => this.count('Lock', status));
    this.post('kv/put', { key: btoa(`${key}/http`) });
    this.post('kv/range', { key: btoa(key), serializable: true });
    this.renewLeases();
  }

  renewLeases(): void {
    const { leases } = this.options;
    this.post('lease/keepalive', { ID: String(leases[1]) });
    this.renew?.();
    if (this.isRenewalOpen) return;
    this.isRenewalOpen = true;
    const onStatus = (): void => {
      this.isRenewalOpen = false;
      this.renew = undefined;
    };
    this.grpc.stream(
      leaseMethods.leaseKeepAlive.path,
      { onMessage: () => undefined, onStatus },
      (stream) => {
        this.renew = () => stream.send(pb.encodeLeaseKeepAliveRequest({ id: leases[0] }));
        this.renew();
      },
    );
  }

  /** Whether the watch has delivered the last acknowledged put. */
  get isWatchCurrent(): boolean {
    return (this.watch?.revisions.at(-1) ?? 0) >= this.lastRevision;
  }

  /** Like Patroni, it changes the endpoint when a connection fails. */
  private post(path: string, body: object): void {
    const { members, timeoutMs } = this.options;
    const { token } = this.grpc;
    const at = this.httpMember;
    const request = {
      address: { kind: 'tcp', host: members[at], port: CLIENT_PORT } as const,
      method: 'POST',
      target: `/v3/${path}`,
      headers: token === '' ? [] : [['Authorization', token] as const],
      body: utf8(JSON.stringify(body)),
    };
    this.http.request(request, { timeoutMs, bodyBytesMax: 1e6 }, (error, response) => {
      if (response === undefined) this.httpMember = (at + 1) % members.length;
      const isLoggedOut =
        response !== undefined && fromUtf8(response.body).includes('invalid auth token');
      if (isLoggedOut) return this.grpc.logIn(() => this.post(path, body));
      const message = response === undefined ? `${error?.message}` : fromUtf8(response.body);
      const isOk = response?.status === 200 && !message.includes('"error"');
      this.count(`HTTP ${path}`, { code: isOk ? Code.ok : Code.unknown, message });
    });
  }

  private count(kind: string, { code, message }: GrpcStatus): void {
    this.requests++;
    if (code !== Code.ok) this.failures.push(`${kind}: ${message}`);
  }
}
