// The write gap after the leader's kill, with --avoid-leadership on one of three members and without it.
// The flag is on the member that would otherwise campaign first: the follower with the lowest ID.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { foundingMemberId } from '../../src/cluster/identity.js';
import type { ClusterProcesses } from '../../test/harness/cluster-processes.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import type { Figures } from '../load/figures-table.js';
import { FAILED, GAP } from './observations.js';
import { measureKill } from './one-endpoint.js';
import { onStage, type Scenario, type StageOptions } from './stage.js';

const RATIO = 'gap with / without flag';
/** The member with the flag may win the first election, and then hands over. */
const SETTLE_MS = 2000;

export const AVOID_LEADERSHIP: Scenario = {
  rows: {
    'kill -9, no flag': { [GAP]: {}, [FAILED]: { ours: 0 } },
    'kill -9, one avoids': { [GAP]: {}, [FAILED]: { ours: 0 }, [RATIO]: { ours: 1.5 } },
  },
  async run(options) {
    const without = await measure(options, false);
    // Go etcd lacks the flag.
    if (options.kind.name !== 'ours') return [without, {}];
    const flagged = await measure(options, true);
    return [without, { ...flagged, [RATIO]: flagged[GAP] / without[GAP] }];
  },
};

async function measure(options: StageOptions, hasFlag: boolean): Promise<Figures> {
  const folder = join(options.folder, hasFlag ? 'flag' : 'no-flag');
  const flagsOf = (cluster: ClusterProcesses): string[][] =>
    cluster.members.map((one) =>
      hasFlag && one === byId(cluster)[0] ? ['--avoid-leadership'] : [],
    );
  return onStage({ ...options, folder, flagsOf }, async (stage) => {
    const { cluster } = stage;
    const [first, follower, leader] = byId(cluster);
    await pause(SETTLE_MS);
    await cluster.lead(leader.name);
    const [figures] = await measureKill({ ...stage, leader, follower });
    if (hasFlag) assert.notEqual((await cluster.leader()).name, first.name);
    return figures;
  });
}

function byId({ members }: ClusterProcesses): MemberProcess[] {
  const sha1 = (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest();
  const idOf = ({ peerUrl }: MemberProcess): bigint =>
    foundingMemberId(sha1, { peerUrls: [peerUrl], token: 'etcd-cluster' });
  return [...members].sort((a, b) => Number(idOf(a) - idOf(b)));
}
