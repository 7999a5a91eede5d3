// What a program has of a member that runs in it.

import type { Client } from '../client/client.js';

export interface Etcd extends AsyncDisposable {
  readonly name: string;
  /** The client library on this member, without a network between. */
  readonly client: Client;
  /** Where all other clients find it: `http://127.0.0.1:43567`. */
  readonly endpoints: readonly string[];
  /** undefined: it is in memory. */
  readonly dataDir: string | undefined;
  readonly isLeader: boolean;
  /**
   * Resolves when it has ended: with an Error if it did so by itself (a disk failed, the cluster
   * has removed it), with undefined after `stop`. Never rejects. Each `restart` begins another.
   */
  readonly ended: Promise<Error | undefined>;
  /** Lets calls finish, and closes every port and file. Harmless when it has ended. */
  stop(): Promise<void>;
  /** Ends it as a crash of its process would; what was acknowledged is stored all the same. */
  kill(): Promise<void>;
  /** Starts it again, after `stop` if it runs: same addresses, same data (also in memory). */
  restart(): Promise<void>;
  /** Pauses the member like a suspended process: it keeps its connections, and neither reads nor sends. */
  freeze(): void;
  resume(): void;
  /** Holds up all traffic with its peers, its clients or both. */
  isolate(from?: 'peers' | 'clients'): void;
  /** Delays the traffic with its peers, its clients or both by `ms` in each direction. */
  setLatency(ms: number, to?: 'peers' | 'clients'): void;
  /** Ends its isolation, latency and freeze. */
  heal(): void;
  /** Lets `ms` pass for all leases, and resolves once those that expired are revoked. It must lead. */
  advanceTime(ms: number): Promise<void>;
  /** From now on the program may end although it runs. */
  unref(): this;
  ref(): this;
}

export interface EtcdCluster extends AsyncDisposable {
  readonly members: readonly Etcd[];
  /** The client library on all of them, over the network: it finds those that are there. */
  readonly client: Client;
  readonly endpoints: readonly string[];
  /** Who leads; waits while nobody does. */
  leader(): Promise<Etcd>;
  /** Holds up the traffic between groups of members. Those in no group form one more. */
  partition(...groups: readonly (readonly Etcd[])[]): void;
  /** Ends the partition and the faults of all members. */
  heal(): void;
  /** Makes `member` the leader, or any other than the present one, and resolves with it. */
  elect(member?: Etcd): Promise<Etcd>;
  /** Lets `ms` pass for all leases, and resolves once those that expired are revoked. */
  advanceTime(ms: number): Promise<void>;
  /** Ends every member, and the client. */
  stop(): Promise<void>;
  unref(): this;
  ref(): this;
}
