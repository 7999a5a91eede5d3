// Asks one endpoint for its status, member list and metrics. None of the three needs a quorum, and
// each may fail alone.

import { hex } from '../../../base/units.js';
import { type Client, EtcdError, type TlsOptions } from '../../../client/client.js';
import { type MemberStatus, statusFromMetrics } from '../../../client/admin/doctor/facts.js';
import { Metrics } from '../../../client/admin/doctor/metrics-text.js';
import { connectionStateOf } from '../../../client/calls/connection-hint.js';
import { parseEndpoint } from '../../../client/calls/endpoint.js';
import { createNodeHost } from '../../../host/node/node-host.js';
import { getText, type TextRequest } from '../../../client/transport/http-text.js';
import type { Member, StatusResponse } from '../../../wire/gen/etcdserverpb.js';
import { tlsOf } from '../connect.js';
import { explain } from '../explain.js';
import type { Invocation } from '../invocation.js';
import { proxyTunnels } from '../../../host/node/http/proxy-tunnels.js';

export interface Probe {
  readonly endpoint: string;
  readonly id: string | undefined;
  readonly clusterId: bigint | undefined;
  readonly status: MemberStatus | undefined;
  readonly members: readonly Member[] | undefined;
  readonly metrics: Metrics | undefined;
  /** The first failure. */
  readonly error: string | undefined;
  /** Undefined if gRPC failed, so that a second probe does not wait for it again. */
  readonly client: Client | undefined;
}

const ALARM = /(?:memberID:(\d+)\s+)?alarm:(\w+)/g;

export async function probe(
  call: Invocation,
  endpoint: string,
  client: Client | undefined,
): Promise<Probe> {
  let rpcError: string | undefined;
  const note = (error: unknown): undefined => {
    const reason = reasonOf(error);
    rpcError ??= reason;
  };
  const [response, list, page] = await Promise.all([
    client?.rpc.maintenance.status({}, call.limit).catch(note),
    client?.rpc.cluster.memberList({}, call.limit).catch(note),
    fetchText(call, endpoint, { target: '/metrics', ...call.limit }),
  ]);
  const parsed = await withTenantNames(call, endpoint, client, parse(page));
  const metricsId = parsed.active('etcd_server_id')[0]?.server_id;
  const id = response?.header ? hex(response.header.memberId) : metricsId;
  // Behind a load balancer they may be another member's.
  const metrics = id !== undefined && id === metricsId ? parsed : undefined;
  const fallback = metrics && statusFromMetrics(metrics);
  return {
    endpoint,
    id,
    clusterId: response?.header?.clusterId,
    status: response ? statusOf(response, fallback) : fallback,
    members: list?.members,
    metrics,
    error: rpcError ?? (page instanceof Error ? page.message : undefined),
    client: response && client,
  };
}

function parse(page: string | Error): Metrics {
  return new Metrics(page instanceof Error ? '' : page);
}

/** A member names the tenants that it refuses only to root, whose token the client has by now. */
async function withTenantNames(
  call: Invocation,
  endpoint: string,
  client: Client | undefined,
  metrics: Metrics,
): Promise<Metrics> {
  const token = client && connectionStateOf(client)?.token;
  if (!token || metrics.active('etcd_tenant_writes_refused').length === 0) return metrics;
  const headers = [['Authorization', token]] as const;
  const page = await fetchText(call, endpoint, { target: '/metrics', headers, ...call.limit });
  return page instanceof Error ? metrics : parse(page);
}

/** Rethrows anything but the failure of a request. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof EtcdError)) throw error;
  return error.cause instanceof Error ? error.cause.message : explain(error);
}

function statusOf(response: StatusResponse, fallback: MemberStatus | undefined): MemberStatus {
  return {
    version: response.version,
    hasLeader: response.leader !== 0n,
    committedIndex: response.raftIndex,
    appliedIndex: response.raftAppliedIndex,
    revision: response.header?.revision ?? 0,
    dbBytes: response.dbSize,
    dbInUseBytes: response.dbSizeInUse,
    // etcd 3.5 reports its quota only as a metric.
    quotaBytes: response.dbSizeQuota || (fallback?.quotaBytes ?? 0),
    alarms: Array.from(response.errors.join().matchAll(ALARM), ([, id = '0', type]) => ({
      memberId: hex(BigInt(id)),
      type,
    })),
  };
}

/** Uses the host's TLS and not Node's, which rejects some certificates that etcd accepts. */
export function fetchText(
  call: Invocation,
  url: string,
  request: TextRequest,
  credentials: TlsOptions | undefined = tlsOf(call.flags, ''),
): Promise<string | Error> {
  const endpoint = parseEndpoint(url, credentials);
  if (endpoint === undefined) return Promise.resolve(new Error('invalid URL'));
  return new Promise((resolve, reject) => {
    const openTunnel = proxyTunnels(call.surroundings.environment);
    const host = createNodeHost({ onFatal: reject, openTunnel });
    const connectTimeoutMs = call.flags.durationMs('dial-timeout');
    getText(host, endpoint, { ...request, connectTimeoutMs }, (result) => {
      host.close();
      resolve(result);
    });
  });
}
