// One member over a simulated drive, asked synchronously: virtual time runs until the answer is
// there. The script, and every start from what a crash has left, are such sessions.

import assert from 'node:assert/strict';
import type { Booted } from '../../../src/server/boot/boot.js';
import { MEMBER_DEFAULTS, type MemberOptions } from '../../../src/config/member-options.js';
import type { DirectAnswer } from '../../../src/sim/world/direct-call.js';
import type { DiskFaults } from '../../../src/sim/world/disk-faults.js';
import { type DiskLatency, usualDiskLatency } from '../../../src/sim/world/disk-latency.js';
import { decodeResponse, encodeRequest, methodOf } from '../../../src/sim/checkers/history.js';
import type { Request, Response } from '../../../src/sim/checkers/history.js';
import type { SimDrive } from '../../../src/sim/world/sim-drive.js';
import { SimNetwork } from '../../../src/sim/world/sim-network.js';
import {
  type Gone,
  type MemberEvents,
  SimulatedMember,
} from '../../../src/sim/simulated-member.js';
import { violation } from '../../../src/sim/violation.js';
import { World } from '../../../src/sim/world/world.js';
import { dataDirPaths } from '../../../src/storage/datadir.js';

const SECOND_US = 1_000_000;
const PATIENCE_US = 60 * SECOND_US;
const REQUEST_TIMEOUT_MS = 30_000;
const DATA_DIR = '/data';
export const PATHS = dataDirPaths({ dataDir: DATA_DIR, walDir: '' });

export const SEGMENT_BYTES = 131_072;

/** Small, so that everything that a log and a database do happens within a few hundred writes. */
const MEMBER: MemberOptions = {
  ...MEMBER_DEFAULTS,
  name: 'm1',
  dataDir: DATA_DIR,
  advertisePeerUrls: ['http://member:2380'],
  advertiseClientUrls: ['http://member:2379'],
  initialCluster: new Map([['m1', ['http://member:2380']]]),
  walSegmentBytes: SEGMENT_BYTES,
  checkpointCostBytes: 65_536,
  snapshotCount: 20,
  snapshotCatchupEntries: 5,
  snapshotsMax: 1,
  walsMax: 1,
  backendBatchIntervalMs: 20,
  pageCacheBytes: 262_144,
  compactionBatchEntries: 4,
  compactionSleepMs: 20,
};

export interface SessionOptions {
  readonly seed: number;
  readonly drive: SimDrive;
  readonly faults: DiskFaults;
  readonly member?: Partial<MemberOptions>;
  readonly events?: Partial<MemberEvents>;
  readonly latency?: DiskLatency;
  readonly booted?: (booted: Booted) => void;
}

export class Session {
  readonly world: World;
  readonly member: SimulatedMember;
  isReady = false;
  gone: Gone | undefined;

  constructor(options: SessionOptions) {
    const { drive, events = {}, latency, booted } = options;
    this.world = new World(options.seed);
    this.member = new SimulatedMember({
      ...{ world: this.world, drive, network: new SimNetwork(this.world), seam: 'direct' },
      ...{ number: 1, hostName: 'member', clientPort: 2379, peerPort: 2380 },
      member: { ...MEMBER, ...options.member },
      diskFaults: options.faults,
      diskLatency: latency ?? usualDiskLatency,
      sabotage: booted === undefined ? {} : { booted },
      events: {
        log: (level, message, fields) => events.log?.(level, message, fields),
        restored: (view) => events.restored?.(view),
        published: (publication, view) => events.published?.(publication, view),
        answered: (answer, call, view) => events.answered?.(answer, call, view),
        ready: () => {
          this.isReady = true;
          events.ready?.();
        },
        gone: (gone, view) => {
          this.gone = gone;
          events.gone?.(gone, view);
        },
      },
    });
  }

  /** Boots from the drive; over when it serves or is gone. */
  start(): void {
    this.isReady = false;
    this.gone = undefined;
    this.member.start();
    this.advance(() => this.isReady || this.gone !== undefined, 'the start');
  }

  /** Lets time pass until something is so. */
  advance(isDone: () => boolean, what: string): void {
    if (!this.world.runUntil(isDone, PATIENCE_US)) violation(`${what} does not come to an end`);
  }

  /** `answered` never runs if the member is failing, or dies before it answers. */
  ask(request: Request, answered: (answer: DirectAnswer) => void): void {
    const bytes = encodeRequest(request);
    const call = { path: methodOf(request), bytes, timeoutMs: REQUEST_TIMEOUT_MS };
    assert.ok(this.isReady, 'a member that has started is asked');
    this.member.call(call, answered);
  }

  /** The answer to one request, which must be a good one. */
  answerTo(request: Request): Response {
    let answer: DirectAnswer | undefined;
    this.ask(request, (given) => {
      answer = given;
    });
    this.advance(() => answer !== undefined || this.gone !== undefined, request.kind);
    if (answer === undefined) violation(`${request.kind} is not answered: ${nameOf(this.gone)}`);
    if (answer.code !== 0) violation(`${request.kind} is refused: ${answer.message}`);
    return decodeResponse(request.kind, answer.bytes);
  }
}

/** How a life ended, in words. */
export function nameOf(gone: Gone | undefined): string {
  if (gone === undefined) return 'it runs';
  if (gone.kind === 'failed') return `it failed: ${String(gone.error)}`;
  return 'message' in gone ? `${gone.kind}: ${gone.message}` : gone.kind;
}
