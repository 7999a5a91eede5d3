// Put: what etcd asks before it, and what it does (etcd: etcdserver/txn/put.go).

import { type EtcdError, Errors } from '../base/errors.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import type { Revision } from '../base/units.js';
import type { PutRequest } from '../wire/gen/etcdserverpb.js';
import type { PutResult } from './answers.js';
import type { LeasePort } from './ports.js';
import type { RecordSource } from './record-source.js';
import type { Writer } from './writer.js';

/**
 * Why a put is refused in the state at `revision`; undefined: it is not. The lease is asked first.
 */
export function refusePut(
  request: PutRequest,
  source: RecordSource,
  leases: LeasePort,
  revision: Revision,
): EtcdError | undefined {
  if (request.lease !== 0n && !leases.exists(request.lease)) return Errors.leaseNotFound;
  if (!request.ignoreValue && !request.ignoreLease) return undefined;
  const id = source.index.find(request.key);
  return id !== 0 && source.index.get(id, revision) ? undefined : Errors.keyNotFound;
}

/**
 * Puts. `ignore_value` and `ignore_lease` take from the record before; where an earlier operation
 * of the same transaction deleted it (requests that etcd's checks should have caught, and that stop
 * a Go member), they take the empty value and no lease.
 */
export function executePut(request: PutRequest, source: RecordSource, writer: Writer): PutResult {
  let value = request.value;
  let lease = request.lease;
  let prevKv: Uint8Array | undefined;
  if (request.prevKv || request.ignoreValue || request.ignoreLease) {
    writer.ranges++;
    const previous = writer.record(request.key);
    const fields = source.fields;
    if (previous !== undefined) fields.parse(previous);
    if (request.ignoreValue) {
      const end = fields.valueAt + fields.valueLength;
      value = previous === undefined ? EMPTY_BYTES : previous.subarray(fields.valueAt, end);
    }
    if (request.ignoreLease) lease = previous === undefined ? 0n : fields.lease;
    if (request.prevKv) prevKv = previous?.slice();
  }
  writer.put(request.key, value, lease);
  return { kind: 'put', revision: writer.revision(), prevKv };
}
