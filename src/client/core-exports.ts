// The exports that `etcd-ts/client` and `etcd-ts/web` have in common.

export type { StatusCode } from '../base/errors.js';
export type {
  Compare,
  LeaseKeepAliveResponse,
  RequestOp,
  ResponseOp,
} from '../wire/gen/etcdserverpb.js';
export type { Cache, CacheEvent, DeletedKey } from './keyspace/cache.js';
export type { RequestOptions } from './calls/calls.js';
export type { CoreScope } from './core-scope.js';
export type { Account, AccountProvider } from './transport/account.js';
export type { Bytes } from './calls/ownership.js';
export type { Unchecked } from './calls/unchecked.js';
export type {
  InvalidValue,
  ParsedCache,
  ParsedEntry,
  ParsedEvent,
  ParseOptions,
} from './keyspace/parsed-cache.js';
export {
  type ClientReason,
  type ClientStatus,
  EtcdError,
  type Reason,
} from './calls/etcd-error.js';
export type { KeyValue, KeyValueJson } from './calls/key-value.js';
export type { Key, KeyRange, KeySpace, Keys } from './calls/keys.js';
export type { Kv, TtlOptions } from './keyspace/kv.js';
export type {
  DeleteOptions,
  Deletion,
  LeaseLike,
  LeaseRef,
  List,
  ListOptions,
  Operation,
  Put,
  PutOptions,
  RevisionFilters,
  Value,
  ViewOptions,
} from './calls/operations.js';
export { del, get, list, put } from './calls/operations.js';
export type { Lease, LeaseLife, Session, SessionOptions } from './keyspace/session.js';
export type {
  Condition,
  Operands,
  Operations,
  Results,
  TxnResult,
  TxnSteps,
} from './keyspace/txn.js';
export { compare, exists, missing, txn } from './keyspace/txn.js';
export type { Watch, WatchBatch, WatchEvent, WatchOptions } from './keyspace/watch.js';
