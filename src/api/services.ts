// Assembles a member's gRPC services. Whichever entry point a call comes through, it passes:
//
//   request budget → observers → interceptor → access → tenant → backpressure → decoding → handler

import type { EtcdError } from '../base/errors.js';
import type { StartSpan } from '../rpc/call-trace.js';
import type { GrpcMethods, GrpcObserver } from '../rpc/server-call.js';
import type { AuditLog } from './grpc/audit/audit-log.js';
import { AuditedCalls } from './grpc/audited-calls.js';
import { authHandlers } from './grpc/auth.js';
import { guardMethods } from './grpc/callers.js';
import { clusterHandlers } from './grpc/cluster.js';
import { counterHandlers } from './grpc/counter.js';
import { electionHandlers } from './grpc/election.js';
import { type Handlers, registerHandlers } from './grpc/handlers.js';
import { HealthService } from './grpc/health.js';
import { InProcess } from './grpc/in-process.js';
import { kvHandlers } from './grpc/kv.js';
import { leaseHandlers } from './grpc/lease.js';
import { lockHandlers } from './grpc/lock.js';
import { maintenanceHandlers } from './grpc/maintenance.js';
import { TracedCalls } from './grpc/traced-calls.js';
import { usageHandlers } from './grpc/usage.js';
import { WatchService } from './grpc/watch.js';
import { tenantHandlers } from './tenants/administration.js';
import { routeTenants } from './tenants/router.js';
import type { ApiServer } from './server-views.js';
import type { TrafficMeter } from './traffic/meter.js';
import { trafficHandlers } from './traffic/service.js';

export interface Services {
  /** Reports the member as healthy. */
  begin(): void;
  /** `error` is why the member turns its clients away from now on. */
  onAvailability(error: EtcdError | undefined): void;
  /** Ends the calls that could wait indefinitely. */
  stop(): void;
}

interface ObserverPorts {
  readonly metrics: GrpcObserver;
  readonly startSpan: StartSpan | undefined;
  readonly audit: AuditLog | undefined;
  /** Returns undefined while the member starts. */
  readonly server: () => ApiServer | undefined;
}

export function registerMethods(
  methods: GrpcMethods,
  server: ApiServer,
  meter?: TrafficMeter,
): Services {
  const watch = new WatchService(server);
  const health = new HealthService(server.log);
  const inProcess = new InProcess(methods, server);
  const handlers: Handlers = {
    ...watch.handlers(),
    ...kvHandlers(server),
    ...leaseHandlers(server),
    ...clusterHandlers(server),
    ...health.handlers(),
    ...maintenanceHandlers(server, health),
    ...lockHandlers(inProcess),
    ...electionHandlers(inProcess),
    ...authHandlers(server),
    ...counterHandlers(server),
    ...usageHandlers(server),
    ...trafficHandlers(watch, meter),
    ...tenantHandlers(server),
  };
  registerHandlers(methods, handlers);
  routeTenants(methods, server, inProcess);
  guardMethods(methods, server);
  return {
    begin: () => health.setServing(true, ''),
    onAvailability: (error) => {
      health.setServing(error === undefined, error?.message ?? '');
    },
    stop: () => {
      health.setServing(false, 'the member is stopping');
      watch.stop();
      inProcess.stop();
    },
  };
}

/**
 * Chains all that counts or records calls. The outermost observer sees each call's peer, metadata,
 * messages and status. One that is not configured costs nothing.
 */
export function observeCalls({ metrics, startSpan, audit, server }: ObserverPorts): GrpcObserver {
  const observer = startSpan ? new TracedCalls(metrics, startSpan) : metrics;
  return audit ? new AuditedCalls(observer, { server, log: audit }) : observer;
}
