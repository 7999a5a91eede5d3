// Makes a unary call wait while its client has not read earlier responses. This applies to every
// method unless it is listed here, so a new method is bounded by default.

import type { GrpcMethods, ServerCall } from '../../rpc/server-call.js';

const EXEMPT: readonly RegExp[] = [
  // They know the size of a response, and wait only for large ones.
  /^\/etcdserverpb\.KV\/(Range|Put|DeleteRange|Txn)$/,
  /^\/etcdserverpb\.Lease\/Lease(TimeToLive|Leases)$/,
  /^\/etcdts\.v1\.Usage\/KeyUsage$/,
  // Their responses do not grow with the stored data, and must pass when memory is short.
  /^\/etcdserverpb\.KV\/Compact$/,
  /^\/etcdserverpb\.Lease\/Lease(Grant|Revoke)$/,
  /^\/etcdserverpb\.(Cluster|Maintenance)\//,
  /^\/etcdserverpb\.Auth\/(Auth\w+|(User|Role)(Add|Delete|Change|Grant|Revoke)\w*)$/,
  /^\/etcdts\.v1\.Tenant\/Tenant(Update|Delete|RemoveUser)$/,
  /^\/(etcdts\.v1\.(Counter|Sasl)|grpc\.health\.v1\.Health|v3lockpb\.Lock)\//,
  /^\/v3electionpb\.Election\/(Campaign|Proclaim|Resign)$/,
];

/** Wraps all methods registered so far. */
export function addBackpressure(methods: GrpcMethods): void {
  methods.replaceAll((path, method) => {
    if (method.kind !== 'unary' || EXEMPT.some((pattern) => pattern.test(path))) return method;
    const run = (call: ServerCall, request: Uint8Array): void => {
      if (call.reserve('write')) method.run(call, request);
      else call.whenRoom(() => run(call, request));
    };
    return { ...method, run };
  });
}
