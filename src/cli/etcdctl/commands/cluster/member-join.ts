// `member join`: the requests to the cluster. etcdutl/recovery/member-join.ts works on the directory.

import { existsSync } from 'node:fs';
import { CERTS_DIR_FILES } from '../../../../base/certs-dir.js';
import { certsDirPath } from '../../../../host/node/tls/certs-dir-file.js';
import { hasReason } from '../../../../client/calls/etcd-error.js';
import type { Client } from '../../../../client/client.js';
import { databaseSizeOf, learnerLimitOf } from '../../../../cluster/capacity.js';
import type { RunningCluster } from '../../../../cluster/joining.js';
import type { MemberRecord } from '../../../../cluster/member-record.js';
import type { MembershipCall, MembershipCalls } from '../../../../server/boot/membership-calls.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { requireFormat } from '../../../keys/key-text.js';
import { fetchText, reasonOf } from '../../doctor/probe.js';
import type { Invocation } from '../../invocation.js';

/** Enough for an election, and for the 5 s that voters must have been connected. */
const RETRIES_MS = 20_000;
const QUORUM_ADVICE =
  'It needs the endpoints of a cluster with a quorum, and a user with the root role if authentication is enabled. If its quorum needs stopped members, such as this one, start them';
const PASSWORD_ADVICE =
  'Pass the name and password of a user with the root role. A restored cluster has the passwords of its backup, so try the password of that time';

export async function join(call: Invocation): Promise<void> {
  const { flags } = call;
  if (flags.text('data-dir') === '') throw badArguments('--data-dir must not be empty');
  requireFormat(flags, ['simple']);
  await call.prepare(undefined);
  acceptMemberCertificates(call);
  const client = await call.connect(undefined);
  const timeoutMs = flags.isGiven('command-timeout') ? call.limit.timeoutMs : RETRIES_MS;
  const cluster = await list(client, true, timeoutMs).catch((error) => {
    const advice = hasReason(error, 'authFailed') ? PASSWORD_ADVICE : QUORUM_ADVICE;
    throw new Failure(ExitCode.error, `cannot join the cluster: ${reasonOf(error)}. ${advice}`);
  });
  const learners = cluster.members.filter(({ isLearner }) => isLearner);
  const { runMemberJoin } = await import('../../../etcdutl/snapshot-commands.js');
  const failure = await runMemberJoin(call, {
    ...cluster,
    endpoints: await call.endpoints(),
    database: databaseSizeOf(await client.rpc.maintenance.status({}, { timeoutMs })),
    learnersMax: Math.max(learners.length, flags.integer('max-learners')),
    calls: callsOf(call, client),
    timeoutMs,
  });
  if (failure !== undefined) throw new Failure(failure.exitCode, failure.message);
}

/** With the member's own --certs-dir and --user, root's key need not be on its machine. */
function acceptMemberCertificates({ flags }: Invocation): void {
  if (flags.text('certs-dir') === '' || flags.isGiven('cert')) return;
  const { client, server } = CERTS_DIR_FILES;
  const pathOf = (name: string): string => certsDirPath(flags.text('certs-dir'), name);
  if (existsSync(pathOf(client.cert)) || !existsSync(pathOf(server.cert))) return;
  flags.set('cert', pathOf(server.cert));
  flags.set('key', pathOf(server.key));
}

async function list(
  client: Client,
  linearizable: boolean,
  timeoutMs: number,
): Promise<RunningCluster> {
  const { header, members } = await client.rpc.cluster.memberList({ linearizable }, { timeoutMs });
  return { clusterId: header?.clusterId ?? 0n, members };
}

async function learnerLimit(
  call: Invocation,
  members: readonly MemberRecord[],
): Promise<number | undefined> {
  const urls = [...(await call.endpoints()), ...members.flatMap(({ clientUrls }) => clientUrls)];
  const request = { target: '/metrics', timeoutMs: call.flags.durationMs('dial-timeout') };
  const responses = await Promise.all(urls.map((url) => fetchText(call, url, request)));
  return learnerLimitOf(responses.map(String));
}

function callsOf(invocation: Invocation, client: Client): MembershipCalls {
  const { cluster } = client.rpc;
  const settle = <Result>(request: Promise<Result>, call: MembershipCall<Result>): void => {
    request.then(call.succeeded, (error) => call.failed(reasonOf(error)));
  };
  return {
    list: (isLinearizable, call) => settle(list(client, isLinearizable, call.timeoutMs), call),
    addLearner: (peerUrls, call) =>
      settle(cluster.memberAdd({ peerUrls, isLearner: true }, { timeoutMs: call.timeoutMs }), call),
    remove: (id, call) => settle(cluster.memberRemove({ id }, { timeoutMs: call.timeoutMs }), call),
    learnerLimit: (members, call) => settle(learnerLimit(invocation, members), call),
    close: () => undefined,
  };
}
