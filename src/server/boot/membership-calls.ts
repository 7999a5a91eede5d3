// The calls with which a joining member changes the membership. --join makes them on the client API.

import { JOINER_QUESTION_MS } from '../../base/limits.js';
import { callWith } from '../../client/calls/call-port.js';
import type { RunningCluster } from '../../cluster/joining.js';
import type { JoinOptions } from '../../config/member-options.js';
import type { Host } from '../../host/host.js';
import { clusterMethods, maintenanceMethods } from '../../wire/gen/methods.js';
import type { UnaryMethod } from '../../wire/method.js';
import { failureText, openConnection, tlsOf } from './registry.js';
import { parseEndpoint } from '../../client/calls/endpoint.js';
import { getText } from '../../client/transport/http-text.js';
import { type DatabaseSize, databaseSizeOf, learnerLimitOf } from '../../cluster/capacity.js';
import type { MemberRecord } from '../../cluster/member-record.js';

const METRICS_REQUEST = { target: '/metrics', timeoutMs: 2000, connectTimeoutMs: 2000 };

export interface MembershipCall<Result = unknown> {
  readonly timeoutMs: number;
  readonly succeeded: (result: Result) => void;
  /** `isFinal`: a retry cannot succeed. */
  readonly failed: (error: string, isFinal?: boolean) => void;
}

export interface MembershipCalls {
  list(isLinearizable: boolean, call: MembershipCall<RunningCluster>): void;
  addLearner(peerUrls: string[], call: MembershipCall): void;
  remove(id: bigint, call: MembershipCall): void;
  /** A repair needs neither: its member has run in this cluster, and its donor checks the limit. */
  readonly databaseSize?: (call: MembershipCall<DatabaseSize>) => void;
  /** The lowest --max-learners that these members report. */
  readonly learnerLimit?: (
    members: readonly MemberRecord[],
    call: MembershipCall<number | undefined>,
  ) => void;
  close(): void;
}

/** Returns what is wrong with the options, if anything. */
export function clientCalls(host: Host, options: JoinOptions): MembershipCalls | string {
  const access = { ...options, dialTimeoutMs: JOINER_QUESTION_MS, keepalive: undefined };
  const connection = openConnection(host, access);
  if (typeof connection === 'string') return connection;
  const send = <Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    { timeoutMs, succeeded, failed }: MembershipCall<NoInfer<Response>>,
  ): void => {
    const bytes = method.encode(request);
    callWith(connection, method, bytes, { timeoutMs }, method.decode, (status, response) => {
      if (response === undefined) failed(failureText(connection, status));
      else succeeded(response);
    });
  };
  return {
    list: (linearizable, call) =>
      send(
        clusterMethods.memberList,
        { linearizable },
        {
          ...call,
          succeeded: ({ header, members }) =>
            call.succeeded({ clusterId: header?.clusterId ?? 0n, members }),
        },
      ),
    addLearner: (peerUrls, call) =>
      send(clusterMethods.memberAdd, { peerUrls, isLearner: true }, call),
    remove: (id, call) => send(clusterMethods.memberRemove, { id }, call),
    databaseSize: (call) =>
      send(
        maintenanceMethods.status,
        {},
        { ...call, succeeded: (status) => call.succeeded(databaseSizeOf(status)) },
      ),
    learnerLimit: (members, { succeeded }) => {
      const tls = tlsOf(host.disk, options.tls);
      const urls = [...options.endpoints, ...members.flatMap(({ clientUrls }) => clientUrls)];
      const endpoints = urls.flatMap(
        (url) => parseEndpoint(url, typeof tls === 'string' ? undefined : tls) ?? [],
      );
      const responses: string[] = [];
      for (const endpoint of endpoints) {
        getText(host, endpoint, METRICS_REQUEST, (text) => {
          if (responses.push(String(text)) === endpoints.length)
            succeeded(learnerLimitOf(responses));
        });
      }
    },
    close: () => connection.close(),
  };
}
