// Which calls are changes for the audit log, and their refusal while its buffer is full.

import { Code, type EtcdError, etcdError } from '../../../base/errors.js';
import { ProtobufError } from '../../../wire/protobuf.js';
import { type MethodRecord, recordOf } from '../../methods/records.js';
import type { AuditSink } from './audit-buffer.js';

export const AUDIT_LOG_FULL = etcdError(
  Code.resourceExhausted,
  'etcdserver: this member refuses changes until it can write its audit log; free disk space for --audit-log, or restart the reader of its pipe',
);

/** HOT: bench/wide grpc/put-audit. It does not decode the request, so every Txn counts. */
export function mayChange(method: MethodRecord): boolean {
  return !method.serverStreaming && method.changesNothing !== true;
}

export function isChange(method: MethodRecord, request: Uint8Array | undefined): boolean {
  const { changesNothing } = method;
  if (typeof changesNothing !== 'object' || request === undefined) return mayChange(method);
  try {
    return !changesNothing.when(method.request.decode(request));
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    // The handler rejects it.
    return false;
  }
}

export function auditRefusal(
  sink: AuditSink | undefined,
  path: string,
  request: Uint8Array | undefined,
): EtcdError | undefined {
  if (sink === undefined || sink.hasCapacity('change')) return undefined;
  const method = recordOf(path);
  return method !== undefined && isChange(method, request) ? AUDIT_LOG_FULL : undefined;
}
