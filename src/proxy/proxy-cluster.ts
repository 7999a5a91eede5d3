// etcdserverpb.Cluster for clients of the proxy: as members they are shown the proxies, so that a
// client that looks for members (`--endpoints` of etcdctl, auto-sync of Go's client) stays here.
//
// With `--resolver-prefix` all proxies of a cluster are listed: each has a key there, in the form
// of gRPC's naming, under a lease that ends with it. Without an address to advertise the members
// are shown. Whatever changes the membership goes on to the cluster.
// Source: etcd server/proxy/grpcproxy/{cluster,register}.go, client/v3/naming.

import { registerUnary } from '../api/grpc/answers.js';
import { fromUtf8 } from '../base/bytes.js';
import { callWith } from '../client/calls/call-port.js';
import { clusterMethods, kvMethods } from '../wire/gen/methods.js';
import { KeySpace } from '../client/calls/keys.js';
import type { GrpcMethods, ServerCall } from '../rpc/server-call.js';
import {
  decodeRangeResponse,
  encodeMemberListResponse,
  encodeRangeRequest,
  type Member,
  newMember,
  newMemberListResponse,
  newRangeRequest,
} from '../wire/gen/etcdserverpb.js';
import type { Upstream } from './upstream.js';

/** A proxy, as clients reach it. */
export interface Advertised {
  readonly name: string;
  readonly url: string;
}

/** Where the key of a proxy lies. */
export function registryOf(resolverPrefix: string): KeySpace {
  return new KeySpace('').within(`${resolverPrefix}/`);
}

export interface ClusterOptions {
  /** undefined: the members themselves are shown. */
  readonly own: Advertised | undefined;
  /** undefined: there are no others. */
  readonly registry: KeySpace | undefined;
}

export function registerCluster(
  methods: GrpcMethods,
  upstream: Upstream,
  { own, registry }: ClusterOptions,
): void {
  const { memberList } = clusterMethods;
  registerUnary(methods, memberList.path, (call, request) => {
    if (own === undefined) upstream.forward(call, memberList, request);
    else if (registry === undefined) answer(call, [own]);
    else listAll(call, upstream, registry, own);
  });
}

function answer(call: ServerCall, proxies: readonly Advertised[]): void {
  const members = proxies.map(({ name, url }): Member => newMember({ name, clientUrls: [url] }));
  call.respond(encodeMemberListResponse(newMemberListResponse({ members })));
}

function listAll(call: ServerCall, upstream: Upstream, registry: KeySpace, own: Advertised): void {
  const { port } = upstream.ports;
  const request = encodeRangeRequest(newRangeRequest(registry.range({ prefix: '' })));
  const read = callWith(
    port,
    kvMethods.range,
    request,
    {},
    decodeRangeResponse,
    (status, found) => {
      if (found === undefined) return call.finish(status.code, status.message);
      const proxies = found.kvs.flatMap(({ value }) => parsed(fromUtf8(value)) ?? []);
      // One that has just started has no key yet.
      answer(call, proxies.length > 0 ? proxies : [own]);
    },
  );
  call.onCancel(() => read.cancel());
}

export function registryValue({ name, url }: Advertised): string {
  return JSON.stringify({ Op: 0, Addr: url, Metadata: JSON.stringify({ name }) });
}

/** undefined: somebody has put something else there. */
function parsed(value: string): Advertised | undefined {
  try {
    const { Addr: url, Metadata: metadata } = JSON.parse(value) as Record<string, unknown>;
    const about = typeof metadata === 'string' ? JSON.parse(metadata) : metadata;
    const name = typeof about?.name === 'string' ? about.name : '';
    return typeof url === 'string' ? { name, url } : undefined;
  } catch {
    return undefined;
  }
}
