// The calls with which a joining member changes the membership. --join makes them on the client API.

import { JOINER_QUESTION_MS } from '../../base/limits.js';
import { callWith } from '../../client/calls/call-port.js';
import type { RunningCluster } from '../../cluster/joining.js';
import type { JoinOptions } from '../../config/member-options.js';
import type { Host } from '../../host/host.js';
import { clusterMethods } from '../../wire/gen/methods.js';
import type { UnaryMethod } from '../../wire/method.js';
import { failureText, openConnection } from './registry.js';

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
    close: () => connection.close(),
  };
}
