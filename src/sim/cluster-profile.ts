// What a seed of several members draws before it begins: how many there are, how they are started,
// how far apart they are, and what kind of work and of harm they meet.

import type { Prng } from '../host/prng.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../config/member-options.js';
import type { FaultPace } from './faults/faults-process.js';
import { drawLinkQuality, type LinkQuality } from './world/peer-links.js';
import {
  type Care,
  CLIENT_PORT,
  DATA_DIR,
  drawCare,
  drawMemberOptions,
  drawMix,
  drawWideMix,
  PEER_PORT,
} from './profile.js';
import type { RequestMix } from './workloads/workload-requests.js';

export interface ClusterProfile {
  readonly members: number;
  readonly links: LinkQuality;
  readonly clients: number;
  readonly mix: RequestMix;
  readonly thinkMsMax: number;
  /** Of each member alone. */
  readonly pace: FaultPace;
  /** Between one fault of the whole cluster and the next. */
  readonly clusterPauseMsMax: number;
  /** Between one change of the members and the next; undefined: they stay as they are. */
  readonly changePauseMsMax: number | undefined;
  /**
   * Leaders are cut off soon after they are elected, several people change the members at once, and
   * all clients write while the leadership moves.
   */
  readonly isUnrest: boolean;
  /** How many times slower every second member's disk of the database syncs than that of the log. */
  readonly databaseSlowFactor: number;
  /** What the run must come to. */
  readonly virtualSecondsMin: number;
  readonly operationsMin: number;
  readonly care: Care;
  /** The same for all members, but for names and addresses. */
  readonly options: MemberOptions;
}

export function drawClusterProfile(config: Prng): ClusterProfile {
  const clients = config.between(2, 8);
  const members = drawCount(config);
  const links = drawLinkQuality(config);
  return {
    members,
    links,
    clients,
    mix: config.chance(1, 10) ? drawWideMix(config) : drawMix(config),
    // Most seeds do the 500 operations that they need in little more than their 60 s.
    thinkMsMax: config.between(90, 300) * clients,
    pace: {
      pauseMsMin: 500,
      pauseMsMax: config.between(4, 12) * 1000 * members,
      downMsMax: config.chance(1, 4) ? 12_000 : 2000,
    },
    clusterPauseMsMax: config.between(2000, 12_000),
    changePauseMsMax: config.chance(2, 5) ? config.between(1000, 12_000) : undefined,
    isUnrest: false,
    databaseSlowFactor: 1,
    virtualSecondsMin: 60,
    operationsMin: 500,
    options: drawOptions(config, members),
    care: drawCare(config),
  };
}

/** Mistakes about elections, members and snapshots show when these follow each other closely. */
export function drawUnrest(config: Prng): ClusterProfile {
  const members = config.chance(1, 6) ? 5 : 3;
  const clients = config.between(6, 14);
  return {
    ...drawClusterProfile(config),
    members,
    clients,
    thinkMsMax: config.between(60, 160) * clients,
    pace: { pauseMsMin: 500, pauseMsMax: config.between(2, 6) * 1000 * members, downMsMax: 1500 },
    clusterPauseMsMax: config.between(1000, 5000),
    changePauseMsMax: config.chance(2, 3) ? config.between(300, 1200) : undefined,
    isUnrest: true,
    databaseSlowFactor: config.chance(2, 3) ? config.between(20, 300) : 1,
    care: {
      administratorPauseMsMax: config.chance(1, 2) ? config.between(500, 3000) : undefined,
      upkeepPauseMsMax: config.between(1000, 6000),
      closedMsMax: 3000,
    },
    virtualSecondsMin: 25,
    operationsMin: 200,
    options: {
      ...drawOptions(config, members),
      strictReconfigCheck: false,
      learnersMax: 3,
      snapshotCount: config.between(1, 20),
      snapshotCatchupEntries: config.between(0, 5),
    },
  };
}

/** Three are the usual, and find what five find in fewer events. */
function drawCount(config: Prng): number {
  const drawn = config.below(100);
  if (drawn < 74) return 3;
  if (drawn < 90) return 5;
  return drawn < 94 ? 7 : 1;
}

function drawOptions(config: Prng, members: number): MemberOptions {
  const names = Array.from({ length: members }, (_, i) => nameOf(i + 1));
  const { initialCluster } = clusterOptions(names);
  const heartbeatIntervalMs = config.between(40, 100);
  return {
    ...drawMemberOptions(config),
    initialCluster,
    watchProgressIntervalMs: config.between(100, 3000),
    heartbeatIntervalMs,
    electionTimeoutMs: heartbeatIntervalMs * config.between(6, 10),
    preVote: !config.chance(1, 5),
    fastFailover: !config.stream('failover').chance(1, 8),
    // So few that whoever was away for some seconds needs a snapshot.
    snapshotCount: config.between(20, 200),
    snapshotCatchupEntries: config.chance(3, 4) ? config.between(0, 20) : 200,
  };
}

/** etcd's defaults for founders of these names. */
export function clusterOptions(names: readonly string[]): MemberOptions {
  return {
    ...MEMBER_DEFAULTS,
    name: '',
    dataDir: DATA_DIR,
    advertisePeerUrls: [],
    advertiseClientUrls: [],
    initialCluster: new Map(names.map((name) => [name, peerUrlsOf(name)])),
  };
}

export function nameOf(number: number): string {
  return `m${number}`;
}

export function peerUrlsOf(name: string): readonly string[] {
  return [`http://${name}:${PEER_PORT}`];
}

/** The flags of one of them. */
export function optionsOf(options: MemberOptions, name: string): MemberOptions {
  const advertiseClientUrls = [`http://${name}:${CLIENT_PORT}`];
  return { ...options, name, advertisePeerUrls: peerUrlsOf(name), advertiseClientUrls };
}
