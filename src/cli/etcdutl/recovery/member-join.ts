// `etcdctl member join`: makes the directory of a stopped member a new learner of a running cluster.
//
// It changes the membership as --join with --join-replace does, and then swaps in an empty log with the new
// ID. The member's first start continues from there (server/boot/prepared-join.ts).

import { WAL_SEGMENT_BYTES } from '../../../base/limits.js';
import { type Logger, silentLogger } from '../../../base/log.js';
import { hex } from '../../../base/units.js';
import type { DatabaseSize } from '../../../cluster/capacity.js';
import type { Founding } from '../../../cluster/founding.js';
import type { RunningCluster } from '../../../cluster/joining.js';
import { type MemberRecord, membersJson } from '../../../cluster/member-record.js';
import { canonicalUrls, urlsComplaint } from '../../../cluster/peer-urls.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../../../config/member-options.js';
import { probePeers } from '../../../peer/port-probe.js';
import type { MembershipCall, MembershipCalls } from '../../../server/boot/membership-calls.js';
import { joinOptionsOf, selfJoin } from '../../../server/boot/self-join.js';
import { type SwapRecord, writeSwap } from '../../../server/examination/swap-record.js';
import { holdsWal } from '../../../storage/datadir.js';
import { createWal } from '../../../storage/wal/wal.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import type { Call } from '../call.js';
import { InPlaceTarget } from './in-place-target.js';

/** What etcdctl has found out about the cluster, and its connection. */
export interface JoinedCluster extends RunningCluster {
  readonly endpoints: readonly string[];
  readonly database: DatabaseSize;
  /** What the cluster is known to accept if no member reports its limit. */
  readonly learnersMax: number;
  readonly calls: MembershipCalls;
  readonly timeoutMs: number;
}

export async function joinDirectory(call: Call, cluster: JoinedCluster): Promise<void> {
  const { flags, out } = call;
  const place = { dataDir: flags.text('data-dir'), walDir: flags.text('wal-dir') };
  const target = new InPlaceTarget(call, place);
  const isNew = target.host.disk.stat(target.paths.dataDir) === undefined;
  try {
    await target.open();
    const peerUrls = peerUrlsOf(call, target, cluster.members);
    const record =
      preparedRecord(target, cluster, peerUrls) ?? (await prepare(call, target, cluster, peerUrls));
    const member = `member ${record.join?.memberId} of cluster ${record.join?.clusterId}`;
    out.line(`${place.dataDir} is now ${member}, at ${peerUrls.join()}`);
    for (const line of target.keptLines(record)) out.line(line);
    if (isNew) out.line("The directory is new. Check that it belongs to the service's user.");
    out.line(
      'Start the member as usual. It catches up as a learner, and then becomes a voter unless it has --read-replica.',
    );
    out.line(
      `Go etcd stays a learner until you run: etcdctl member promote ${record.join?.memberId}`,
    );
    out.flush();
  } finally {
    target.close();
  }
}

function peerUrlsOf(
  { flags }: Call,
  target: InPlaceTarget,
  members: readonly MemberRecord[],
): readonly string[] {
  if (flags.isGiven('peer-urls')) {
    const given = flags.text('peer-urls').split(',');
    const urls = canonicalUrls(given);
    if (urls === undefined) throw badArguments(`--peer-urls: ${urlsComplaint(given)}`);
    return urls;
  }
  const name = flags.text('name');
  const namesake = members.find((member) => name !== '' && member.name === name);
  const owner = target.member(target.survey(() => undefined));
  // The URLs may have been updated while the member was down.
  const listed = members.find(({ id }) => id === owner?.id);
  const { dataDir } = target.paths;
  const ownerName = (listed ?? owner)?.name ?? '';
  // A restore without --name writes `default`.
  if (name !== '' && ![name, '', 'default'].includes(ownerName))
    throw badArguments(
      `${dataDir} belongs to member ${JSON.stringify(ownerName)}; run the command on the directory of ${JSON.stringify(name)}. For a copy, see "Join" in docs/internals/MEMBERSHIP.md`,
    );
  const urls = (namesake ?? listed ?? owner)?.peerUrls ?? target.swap.preparedPeerUrls();
  if (urls !== undefined) return urls;
  const unlisted = name === '' ? '' : `, and the cluster has no member ${JSON.stringify(name)}`;
  throw badArguments(
    `${dataDir} does not show which member it is${unlisted}; if --data-dir is right, add --peer-urls`,
  );
}

/** The result of an earlier run, on which the member has not started yet. It gets the cluster's current state. */
function preparedRecord(
  { swap, host, paths, database }: InPlaceTarget,
  { members, database: size }: JoinedCluster,
  peerUrls: readonly string[],
): SwapRecord | undefined {
  const record = swap.record();
  const listed = members.find(({ id }) => hex(id) === record?.join?.memberId);
  const isUnused = database === undefined && holdsWal(host.disk, paths.walDir);
  const isSame = listed?.peerUrls.join() === peerUrls.join() && record?.walDir === paths.walDir;
  if (!isUnused || !isSame || record.join === undefined) return undefined;
  writeSwap(host.disk, paths, {
    ...record,
    join: { ...record.join, members: membersJson(members), database: size },
  });
  return record;
}

async function prepare(
  call: Call,
  target: InPlaceTarget,
  cluster: JoinedCluster,
  peerUrls: readonly string[],
): Promise<SwapRecord> {
  const { database } = cluster;
  const { swap } = target;
  // After a change to the cluster, an empty directory must not bootstrap.
  let hasChanged = false;
  const noting = (change: MembershipCall): MembershipCall => ({
    ...change,
    succeeded: (result) => {
      hasChanged = true;
      change.succeeded(result);
    },
  });
  const calls: MembershipCalls = {
    ...cluster.calls,
    addLearner: (urls, change) => cluster.calls.addLearner(urls, noting(change)),
    remove: (id, change) => cluster.calls.remove(id, noting(change)),
  };
  try {
    target.prepare(peerUrls, database.sizeBytes);
    const founding = await addLearner(call, target, { ...cluster, calls }, peerUrls);
    await stageLog(target, founding);
    const ids = { clusterId: hex(founding.clusterId), memberId: hex(founding.localId) };
    const join = { ...ids, members: membersJson(founding.members), database };
    return swap.commit({ join }, () => target.close());
  } catch (error) {
    if (!hasChanged) swap.abandon();
    throw error;
  }
}

async function addLearner(
  call: Call,
  { host, paths }: InPlaceTarget,
  { calls, endpoints, learnersMax, timeoutMs }: JoinedCluster,
  advertisePeerUrls: readonly string[],
): Promise<Founding> {
  const member: MemberOptions = {
    ...MEMBER_DEFAULTS,
    name: call.flags.text('name'),
    dataDir: paths.dataDir,
    advertisePeerUrls,
    advertiseClientUrls: [],
    initialCluster: new Map(),
    learnersMax,
  };
  const ports = { host, member, log: progressLog(call), askPeer: probePeers(host) };
  const options = joinOptionsOf(endpoints, timeoutMs);
  const result = await new Promise<Founding | string>((resolve) =>
    selfJoin({ ...ports, membershipCalls: calls, isCommand: true }, options, resolve),
  );
  if (typeof result === 'string') throw new Failure(ExitCode.error, result);
  return result;
}

function progressLog({ errors }: Call): Logger {
  return {
    ...silentLogger,
    warn(message, fields = {}) {
      errors.line([message, ...Object.values(fields)].join(': '));
      errors.flush();
    },
  };
}

function stageLog({ host, swap }: InPlaceTarget, { localId, clusterId }: Founding): Promise<void> {
  const ignore = (): void => undefined;
  host.disk.makeDirectory(swap.staged.walDir);
  return new Promise((resolve, reject) => {
    const options = {
      ...host,
      logger: silentLogger,
      directory: swap.staged.walDir,
      segmentBytes: WAL_SEGMENT_BYTES,
      durableWrites: true,
      observer: { synced: ignore, encoded: ignore, wrote: ignore },
      onFailure: reject,
    };
    createWal(options, { nodeId: localId, clusterId }).close(resolve);
  });
}
