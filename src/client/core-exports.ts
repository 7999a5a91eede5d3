// The exports that `etcd-ts/client` and `etcd-ts/web` have in common.

export type { StatusCode } from '../base/errors.js';
export type {
  Compare,
  LeaseKeepAliveResponse,
  RequestOp,
  ResponseOp,
} from '../wire/gen/etcdserverpb.js';
export type { Cache } from './cache.js';
export type { RequestOptions } from './calls.js';
export type { CoreScope } from './core-scope.js';
export type { Account } from './credentials.js';
export { type ClientReason, type ClientStatus, EtcdError, type Reason } from './etcd-error.js';
export type { KeyValue, KeyValueJson } from './key-value.js';
export type { Key, KeyRange, KeySpace, Keys } from './keys.js';
export type { Kv, TtlOptions } from './kv.js';
export type {
  DeleteOptions,
  Deletion,
  LeaseRef,
  List,
  ListOptions,
  Operation,
  Put,
  PutOptions,
  RevisionFilters,
  Value,
  ViewOptions,
} from './operations.js';
export { del, get, list, put } from './operations.js';
export type { Lease, LeaseLife, Session, SessionOptions } from './session.js';
export type { Condition, Operands, Operations, Results, TxnResult, TxnSteps } from './txn.js';
export { compare, exists, missing, txn } from './txn.js';
export type { Watch, WatchBatch, WatchEvent, WatchOptions } from './watch.js';
