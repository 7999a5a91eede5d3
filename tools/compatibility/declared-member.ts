// What a member declares before it has run: gRPC methods, paths of plain HTTP, families of metrics.
// The pages about them are made from it, so that nobody writes down twice what there is.

import { RaftHandler } from '../../src/peer/raft-handler.js';
import { sampleAuditLog } from '../../src/api/grpc/audit/audit-log.js';
import { memberRoutes } from '../../src/api/http/http.js';
import { registerMethods } from '../../src/api/services.js';
import { sampleState } from '../../src/api/http/state-metrics.js';
import { silentLogger } from '../../src/base/log.js';
import type { FamilyFacts } from '../../src/base/metrics.js';
import type { Profiler } from '../../src/host/host.js';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { sampleServerProcess } from '../../src/host/node/node-process.js';
import { CallMetrics } from '../../src/rpc/grpc/call-metrics.js';
import type { GrpcServer } from '../../src/rpc/grpc/grpc-server.js';
import { GrpcMethods } from '../../src/rpc/server-call.js';
import { ExpiryMonitor } from '../../src/rpc/tls/expiry-monitor.js';
import { GATES_STANDARD } from '../../src/config/feature-gates.js';
import { scrubMetrics } from '../../src/server/maintenance/scrub.js';
import { backupMetrics } from '../../src/server/metrics/backup-metrics.js';
import { newMemberMetrics } from '../../src/server/metrics/metrics.js';
import type { Server } from '../../src/server/server.js';

interface DeclaredMember {
  readonly families: readonly FamilyFacts[];
  readonly diagnosticFamilies: readonly FamilyFacts[];
  /** `/etcdserverpb.KV/Range` */
  readonly methods: readonly string[];
  /** By port; a path that ends with a slash stands for all below it. */
  readonly paths: Readonly<Record<'client' | 'metrics' | 'peer', readonly string[]>>;
}

export function declaredMember(): DeclaredMember {
  const host = createNodeHost({
    onFatal: (error) => {
      throw error;
    },
  });
  const metrics = newMemberMetrics();
  const { registry } = metrics;
  // Only what is asked before the first request.
  const server = {
    ...{ metrics, host, log: silentLogger, localId: 1n },
    options: { featureGates: GATES_STANDARD },
    replica: { lagMs: 0 },
    requests: { times: {} },
    state: { auth: { isEnabled: false, tokens: {} } },
  } as unknown as Server;
  const methods = new GrpcMethods();
  new CallMetrics(registry, { clock: host.clock, methods, areTimed: true });
  registerMethods(methods, server);
  const process = { commandLine: [], memory: () => ({}), openProfiler: () => ({}) as Profiler };
  const grpc = { requests: { bytes: 0, bytesMax: 0 } } as GrpcServer;
  const ports = { server, grpc, isStopping: () => false, options: { process } };
  const { client, metrics: watchers, peer } = memberRoutes(ports);
  const raft = new RaftHandler({} as never, {} as never).routes;
  sampleState(registry, server);
  sampleServerProcess(registry);
  backupMetrics(registry);
  scrubMetrics(registry);
  sampleAuditLog(registry, { waitingBytes: 0 });
  new ExpiryMonitor(host.timers, []).exportTo(registry);
  host.close();
  return {
    families: registry.families(),
    diagnosticFamilies: registry.diagnostic.families(),
    methods: [...methods.paths()],
    paths: {
      client: client.paths(),
      metrics: watchers.paths(),
      peer: [...raft.paths(), ...peer.paths()],
    },
  };
}
