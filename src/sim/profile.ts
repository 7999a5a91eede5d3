// What a seed draws before it begins: how the member is started and what kind of work it meets.
//
// Sizes are small, so that within a minute of virtual time segments end and are purged, snapshots
// are taken, pages are read again, compactions go over many batches and large requests over many
// turns.

import type { Prng } from '../host/prng.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../config/member-options.js';
import type { Seam } from './simulated-member.js';
import type { RequestMix } from './workloads/workload-requests.js';

export const HOST_NAME = 'member';
export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;
export const DATA_DIR = '/data';

export interface Profile {
  readonly seam: Seam;
  readonly member: MemberOptions;
  readonly clients: number;
  readonly mix: RequestMix;
  /** Longest pause of a client at its ease. */
  readonly thinkMsMax: number;
  readonly care: Care;
}

/** Longest pauses of those who look after members; undefined: nobody does. */
export interface Care {
  /** Users and roles. */
  readonly administratorPauseMsMax: number | undefined;
  /** Space. */
  readonly upkeepPauseMsMax: number | undefined;
  /** How long the cluster is closed by hand. */
  readonly closedMsMax: number;
}

export function drawProfile(config: Prng): Profile {
  const seam = config.chance(1, 8) ? 'network' : 'direct';
  const clients = config.between(2, 8);
  return {
    seam,
    clients,
    member: drawMemberOptions(config),
    mix: config.chance(1, 8) ? drawWideMix(config) : drawMix(config),
    thinkMsMax: config.between(140, 350) * clients,
    care: drawCare(config),
  };
}

export function drawCare(config: Prng): Care {
  return {
    administratorPauseMsMax: config.chance(1, 2) ? config.between(1000, 10_000) : undefined,
    upkeepPauseMsMax: config.chance(1, 2) ? config.between(4000, 20_000) : undefined,
    closedMsMax: 400,
  };
}

/** Few keys, in each other's way. */
export function drawMix(config: Prng): RequestMix {
  return {
    keys: config.between(4, 60),
    valueBytesMax: config.between(8, 300),
    largeValueBytesMax: config.between(1000, 20_000),
    largeOneIn: config.between(4, 40),
    compactionsPerMille: config.between(2, 25),
    loadsPerMille: 0,
  };
}

/** So many keys that reading or deleting all of them takes several turns. */
export function drawWideMix(config: Prng): RequestMix {
  return {
    // With three digits, also a little behind the last one: names are in the order of numbers.
    keys: config.between(200, 990),
    valueBytesMax: config.between(8, 200),
    largeValueBytesMax: config.between(500, 4000),
    largeOneIn: config.between(10, 40),
    compactionsPerMille: config.between(2, 25),
    loadsPerMille: config.between(10, 60),
  };
}

export function drawMemberOptions(config: Prng): MemberOptions {
  const options = {
    ...singleMemberOptions(),
    snapshotCount: config.chance(1, 4) ? config.between(500, 2000) : config.between(50, 300),
    snapshotCatchupEntries: config.between(5, 200),
    snapshotsMax: config.between(1, 3),
    walsMax: config.between(1, 3),
    backendBatchIntervalMs: config.between(5, 400),
    backendBatchOperationsMax: config.between(5, 2000),
    // From a part of the database to more than all of it.
    pageCacheBytes: config.between(16, 160) * 4096,
    compactionBatchEntries: config.between(3, 200),
    compactionSleepMs: config.between(1, 50),
    // Some tokens end while they are used.
    tokens: { kind: 'simple', ttlSeconds: config.between(5, 300) } as const,
    // Now and then the space quota is soon used up; then only reads and deletions go on.
    quotaBackendBytes: config.chance(1, 8) ? config.between(100, 2000) * 1024 : 0,
  };
  // Half of the runs checkpoint the index. A draw of its own would change the other half, too.
  const { snapshotCatchupEntries: drawn } = options;
  return drawn % 2 === 0 ? options : { ...options, checkpointCostBytes: drawn * 512 };
}

/** The options that all runs with a single member share. */
export function singleMemberOptions(): MemberOptions {
  const peerUrls = [`http://${HOST_NAME}:${PEER_PORT}`];
  return {
    ...MEMBER_DEFAULTS,
    name: 'm1',
    dataDir: DATA_DIR,
    advertisePeerUrls: peerUrls,
    advertiseClientUrls: [`http://${HOST_NAME}:${CLIENT_PORT}`],
    initialCluster: new Map([['m1', peerUrls]]),
    walSegmentBytes: 131_072,
  };
}
