// Every simulation, by the flags of `npm run sim` that select it. An entry here also adds the
// simulation to `npm run search`.

import type { Seam } from './simulated-member.js';
import { simulate } from './simulation.js';
import { simulateAvoidance } from './suites/avoidance-simulation.js';
import { simulateBackup } from './suites/backup-simulation.js';
import { simulateBursts } from './suites/burst-simulation.js';
import { simulateClusterLeases } from './suites/cluster-leases.js';
import { simulateCluster } from './suites/cluster-simulation.js';
import { simulateDamage } from './suites/damage-simulation.js';
import { simulateDisasters } from './suites/disaster-simulation.js';
import { simulateFailover } from './suites/failover-simulation.js';
import { simulateFalseAlarms } from './suites/false-alarm-simulation.js';
import { simulateHarm } from './suites/harm-simulation.js';
import { simulateLeases } from './suites/lease-simulation.js';
import { simulateMigration } from './suites/migration-simulation.js';
import { simulatePauses } from './suites/pause-simulation.js';
import { simulateReclaim } from './suites/reclaim-simulation.js';
import { simulateScaling } from './suites/scaling-simulation.js';
import { simulateSessions } from './suites/session-simulation.js';
import { simulateStall } from './suites/stall-simulation.js';
import { simulateTenants } from './suites/tenant-simulation.js';

/** What a summary adds up. Each simulation reports some of these. */
export const COUNTERS = [
  'events',
  'operations',
  'faults',
  'boots',
  'revisions',
  'leases',
  'expired',
  'renewals',
] as const;

export interface Outcome extends Partial<Record<(typeof COUNTERS)[number], number>> {
  readonly failure: string | undefined;
  readonly virtualSeconds: number;
  readonly traceHash: string;
  readonly members?: number;
  readonly seam?: string;
}

interface RunOptions {
  readonly seed: number;
  readonly print?: (line: string) => void;
}

interface Simulation {
  readonly about: string;
  run(options: RunOptions, seam: Seam | undefined): Outcome | Promise<Outcome>;
}

export const SIMULATIONS: Readonly<Record<string, Simulation>> = {
  '--alone': {
    about: 'a single member under disk faults and crashes',
    run: (options, seam) => simulate({ ...options, ...(seam && { seam }) }),
  },
  '--cluster': { about: 'clusters of 1 to 7 members', run: simulateCluster },
  '--unrest': {
    about: 'clusters whose leaders and members change all the time',
    run: (options) => simulateCluster({ ...options, isUnrest: true }),
  },
  '--leases': { about: 'lease expiry on a single member', run: simulateLeases },
  '--leases --cluster': { about: 'lease expiry in a cluster', run: simulateClusterLeases },
  '--sessions': {
    about: 'the client library against frozen, partitioned and disk-blocked members',
    run: simulateSessions,
  },
  '--failover': {
    about: 'one failed process, machine, disk or link, which clients must not notice',
    run: simulateFailover,
  },
  '--avoidance': {
    about: '--avoid-leadership with crashes, partitions, a far site and failing successors',
    run: simulateAvoidance,
  },
  '--stalls': {
    about: 'hung disks, which clients with all endpoints must not notice',
    run: simulateStall,
  },
  '--pauses': {
    about: 'pauses of any members for 1 to 60 s, which requests with time left must survive',
    run: simulatePauses,
  },
  '--bursts': {
    about: 'thousands of writes at once, with slow disks and a change of leader',
    run: simulateBursts,
  },
  '--harm': {
    about: 'one fault with and without --fast-failover, which must do no more harm',
    run: simulateHarm,
  },
  '--false-alarms': {
    about: 'ten minutes of loss, pauses or delays, on which fast failover must not act',
    run: simulateFalseAlarms,
  },
  '--damage': { about: 'damaged files and --auto-repair', run: simulateDamage },
  '--reclaim': { about: '--auto-reclaim under bursts and restarts', run: simulateReclaim },
  '--tenants': { about: 'tenants and counters', run: simulateTenants },
  '--scaling': { about: 'joins, replacements and read replicas', run: simulateScaling },
  '--backup': { about: 'continuous backup and restore', run: simulateBackup },
  '--disasters': {
    about: 'the backup archive under wrong clocks, drills, restores and damage',
    run: simulateDisasters,
  },
  '--migration': {
    about: 'etcdctl migrate, with restored, re-created and compacted clusters',
    run: simulateMigration,
  },
};

/** The simulations that a seed runs if no flag selects one. */
export function defaultSimulations(seed: number): readonly string[] {
  return seed % 4 === 0 ? ['--alone', '--sessions'] : ['--cluster'];
}
