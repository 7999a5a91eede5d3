// The door of the client library: `import { Client } from 'etcd-ts/client'`.
//
// A client is one cluster: some endpoints, connections made when they are needed, calls as
// promises. Errors are EtcdErrors with etcd's own words. `close` ends everything that is open, and
// lets the program end.

import {
  CLIENT_CONNECT_TIMEOUT_MS,
  CLIENT_TIMEOUT_MS,
  GRPC_CONNECT_TIMEOUT_MS,
} from '../base/limits.js';
import { createNodeHost } from '../host/node/node-host.js';
import type { LeaseKeepAliveResponse, WatchCreateRequest } from '../wire/gen/etcdserverpb.js';
import { authMethods, clusterMethods, maintenanceMethods } from './admin-methods.js';
import type { BalanceOptions } from './balance.js';
import { Caller, type Calls, type RequestOptions } from './calls.js';
import type { ClientPort } from './call-port.js';
import { Connection } from './connection.js';
import type { Account } from './credentials.js';
import { type Endpoint, parseEndpoint, type TlsOptions } from './endpoint.js';
import type { Election } from './election.js';
import { invalidArgument } from './etcd-error.js';
import { type Key, type Keys, KeySpace } from './keys.js';
import type { Kv } from './kv.js';
import type { Lock, LockOptions } from './lock.js';
import {
  electionMethods,
  healthMethods,
  kvMethods,
  leaseMethods,
  lockMethods,
  watchMethods,
} from './methods.js';
import type { LeaseRef } from './operations.js';
import { Scope } from './scope.js';
import {
  grantLease,
  keepAliveResponses,
  type Lease,
  type LeaseLife,
  lookUpLease,
  openSession,
  revokeLease,
  type Session,
  type SessionOptions,
} from './session.js';
import type { Stm, StmOptions, StmResult } from './stm.js';
import { ResponseWatch, type Watch, type WatchOptions } from './watch.js';

export { EtcdError } from './etcd-error.js';
export { del, get, list, put } from './operations.js';
export { compare, exists, missing } from './txn.js';
export type { RequestOptions } from './calls.js';
export type { Account } from './credentials.js';
export type { Election } from './election.js';
export type { TlsOptions } from './endpoint.js';
export type { Reason } from './etcd-error.js';
export type { KeyValue } from './key-value.js';
export type { Key, Keys } from './keys.js';
export type { Kv } from './kv.js';
export type { Lock, LockOptions } from './lock.js';
export type {
  bytesOf,
  deleteRequest,
  deletionOf,
  getRequest,
  leaseIdOf,
  listOf,
  listRequest,
  putOf,
  putRequest,
  DeleteOptions,
  Deletion,
  LeaseRef,
  List,
  ListOptions,
  Operation,
  Put,
  PutOptions,
  Value,
  ViewOptions,
} from './operations.js';
export type { Scope } from './scope.js';
export type { Lease, LeaseLife, Session, SessionOptions } from './session.js';
export type { Stm, StmOptions, StmResult } from './stm.js';
export type { Condition, TxnResult, TxnSteps } from './txn.js';
export type { Watch, WatchBatch, WatchEvent, WatchOptions } from './watch.js';

export interface ClientOptions {
  /** `127.0.0.1:2379`, `https://host:port`, `unix:///path`; one or several. */
  readonly endpoints?: string | readonly string[];
  readonly tls?: TlsOptions;
  readonly account?: Account;
  /** Milliseconds that a usual call may take in all; 10 s if not given. */
  readonly timeoutMs?: number;
  /** Milliseconds for one attempt to connect; 5 s if not given, and with 0 the 20 s of gRPC. */
  readonly connectTimeoutMs?: number;
  /** A ping after so long without a word, and how long its answer may take; 10 s and 6 s. */
  readonly keepalive?: { readonly intervalMs: number; readonly timeoutMs: number };
  /** Largest response that is taken, in bytes; 2^31-1 if not given. */
  readonly receiveBytesMax?: number;
  /** Larger requests are not sent; if not given, the server decides. Streams are not asked. */
  readonly sendBytesMax?: number;
  /** Ports of another host than this Node process: a simulation, or a network in memory. */
  readonly host?: BalanceOptions['host'];
  /** Instead of connections: a member in this program, as `etcd-ts/embed` gives it. */
  readonly port?: ClientPort;
}

const KEEPALIVE = { intervalMs: 10_000, timeoutMs: 6000 };
const RECEIVE_BYTES_MAX = 2 ** 31 - 1;

export class Client {
  private readonly tls: TlsOptions | undefined;
  private readonly connection: ClientPort;
  private readonly caller: Caller;
  private readonly all: Scope;
  /** Keys and values. */
  readonly kv: Kv;
  /** Every method of etcd, in its own messages. */
  readonly rpc: {
    readonly kv: Calls<typeof kvMethods>;
    readonly watch: Calls<typeof watchMethods>;
    readonly lease: Calls<typeof leaseMethods>;
    readonly cluster: Calls<typeof clusterMethods>;
    readonly maintenance: Calls<typeof maintenanceMethods>;
    readonly auth: Calls<typeof authMethods>;
    readonly health: Calls<typeof healthMethods>;
    readonly lock: Calls<typeof lockMethods>;
    readonly election: Calls<typeof electionMethods>;
  };

  constructor(options: ClientOptions = {}) {
    this.tls = options.tls;
    this.connection = options.port ?? connectionOf(options);
    const caller = new Caller(this.connection, options.timeoutMs ?? CLIENT_TIMEOUT_MS);
    this.caller = caller;
    this.all = new Scope(caller, new KeySpace(''));
    this.kv = this.all.kv;
    this.rpc = {
      kv: caller.callsOf(kvMethods),
      watch: caller.callsOf(watchMethods),
      lease: caller.callsOf(leaseMethods),
      cluster: caller.callsOf(clusterMethods),
      maintenance: caller.callsOf(maintenanceMethods),
      auth: caller.callsOf(authMethods),
      health: caller.callsOf(healthMethods),
      lock: caller.callsOf(lockMethods),
      election: caller.callsOf(electionMethods),
    };
  }

  /** Changes of keys, from now on or from an earlier revision, for `for await`. */
  watch(keys: Keys, options: WatchOptions = {}): Watch {
    return this.all.watch(keys, options);
  }

  /** The same in etcd's messages. */
  watchResponses(
    request: Partial<WatchCreateRequest>,
    options: RequestOptions = {},
  ): ResponseWatch {
    return new ResponseWatch(this.caller, request, options);
  }

  /** Runs `work` until what it read is still true when what it wrote is stored. */
  stm<Result>(
    work: (stm: Stm) => Result | Promise<Result>,
    options: StmOptions = {},
  ): Promise<StmResult<Result>> {
    return this.all.stm(work, options);
  }

  /** Resolves when nobody else holds the lock of this name. */
  lock(name: Key, options: LockOptions = {}): Promise<Lock> {
    return this.all.lock(name, options);
  }

  election(name: Key): Election {
    return this.all.election(name);
  }

  /** As if there were only the keys behind this prefix. */
  within(prefix: Key): Scope {
    return this.all.within(prefix);
  }

  /** A lease that ends after so many seconds unless somebody keeps it alive. */
  grantLease(ttlSeconds: number, options: RequestOptions = {}): Promise<Lease> {
    return grantLease(this.caller, ttlSeconds, options);
  }

  /** Ends a lease, and removes its keys. */
  revokeLease(lease: LeaseRef, options: RequestOptions = {}): Promise<void> {
    return revokeLease(this.caller, lease, options);
  }

  /** How long a lease has to live. */
  lookUpLease(lease: LeaseRef, options: RequestOptions = {}): Promise<LeaseLife> {
    return lookUpLease(this.caller, lease, options);
  }

  /** A lease that is kept alive until it is closed, or cannot be reached any more. */
  openSession(options: SessionOptions = {}): Promise<Session> {
    return openSession(this.caller, options);
  }

  /** Renews a lease and yields each response. Throws `leaseNotFound` when it may have expired. */
  keepAliveResponses(lease: LeaseRef): AsyncIterableIterator<LeaseKeepAliveResponse> {
    return keepAliveResponses(this.caller, lease);
  }

  /** From now on these; connections to endpoints that stay are kept. */
  setEndpoints(endpoints: string | readonly string[]): void {
    this.connection.setEndpoints(endpointsOf(endpoints, this.tls));
  }

  /** Ends every call and connection; calls under way are rejected with Canceled. */
  close(): void {
    this.connection.close();
  }
}

function connectionOf(options: ClientOptions): Connection {
  return new Connection({
    host: options.host ?? createNodeHost({ onFatal: rethrow }),
    endpoints: endpointsOf(options.endpoints ?? '127.0.0.1:2379', options.tls),
    connectTimeoutMs: connectTimeoutOf(options.connectTimeoutMs),
    receiveBytesMax: options.receiveBytesMax ?? RECEIVE_BYTES_MAX,
    sendBytesMax: options.sendBytesMax,
    keepalive: options.keepalive ?? KEEPALIVE,
    account: options.account,
  });
}

/** `etcdctl --dial-timeout=0s` means, as in Go, no limit of its own. */
function connectTimeoutOf(givenMs: number | undefined): number {
  if (givenMs === undefined) return CLIENT_CONNECT_TIMEOUT_MS;
  return givenMs > 0 ? givenMs : GRPC_CONNECT_TIMEOUT_MS;
}

function endpointsOf(texts: string | readonly string[], tls: TlsOptions | undefined): Endpoint[] {
  const all = typeof texts === 'string' ? texts.split(',') : texts;
  if (all.length === 0) throw invalidArgument('no available endpoints');
  return all.map((text) => {
    const endpoint = parseEndpoint(text, tls);
    if (endpoint === undefined) throw invalidArgument(`invalid endpoint: ${JSON.stringify(text)}`);
    return endpoint;
  });
}

/** A fault of this library: nobody else may swallow it. */
function rethrow(error: unknown): never {
  throw error;
}
