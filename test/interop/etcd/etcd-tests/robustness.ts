// `npm run robustness`: etcd's robustness suite on a build with failpoints. The suite draws one fault
// at random; this program runs each chosen fault once, with the suite's traffic and checks.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildWithFailpoints } from '../../../harness/crashes/failpoint-build.js';
import { findOracles } from '../../../harness/oracles.js';
import { findLastRelease } from './programs.js';
import { TestBed } from './test-bed.js';

const USAGE = `npm run robustness -- [options]
  --list           print the faults: the suite's 38, and 6 variants that end in -afterDowntime
  --only REGEXP    run the faults whose names match
  --flags=FLAGS    add flags to each etcd-ts member, separated by spaces
  --member PATH    run the third member on this binary: Go etcd or an earlier release. Faults
                   that need failpoints are then unavailable
  --scenario NAME  EtcdHighTraffic, EtcdTrafficDeleteLeases, KubernetesHighTraffic or
                   KubernetesLowTraffic (default), then /ClusterOfSize3 (default) or /ClusterOfSize1
  --busy-machine   require no minimum request rate, and time requests out after 5 s instead of 200 ms
The members run on the first node in PATH. Seven faults wait until a follower behind a black hole needs
a snapshot. It falls behind after 512 unacknowledged appends; a long --raft-read-timeout gives it the time.
The -afterDowntime variants reach the same failpoints with a stopped follower.`;

const { values } = parseArgs({
  options: {
    help: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    flags: { type: 'string', default: '' },
    member: { type: 'string', default: '' },
    scenario: { type: 'string', default: 'KubernetesLowTraffic/ClusterOfSize3' },
    'busy-machine': { type: 'boolean', default: false },
  },
});

const REACHED_LOG = 'reached';
/** The file with the members' flags for the current fault. */
const FAULT_FLAGS = 'flags';
const NEEDS_SNAPSHOT = /(Snap|Snapshot|WALRelease)(=panic)?$/;
/**
 * The suite's black hole spares the connections that its member dials. Once the silent streams time
 * out, the member responds through those and catches up. This timeout outlasts the fault.
 */
const LASTING_BLACK_HOLE = '--raft-read-timeout=2m';

/** A script that starts the server with the extra flags. The suite filters the members' environment. */
function serverIn(folder: string): string {
  const words = [
    join(folder, REACHED_LOG),
    join(folder, FAULT_FLAGS),
    buildWithFailpoints(folder),
    resolve(values.member),
    ...values.flags.split(' ').filter(Boolean),
  ];
  const [log, faultFlags, server, member, ...flags] = words.map(
    (word) => `'${word.replaceAll("'", "'\\''")}'`,
  );
  const path = join(folder, 'etcd');
  const command = `FAILPOINTS_LOG=${log} exec ${server} "$@" ${flags.join(' ')}`;
  const other = values.member && `case "$*" in *--name=*-test-2\\ *) exec ${member} "$@";; esac\n`;
  writeFileSync(path, `#!/bin/sh\nset -- "$@" $(cat ${faultFlags})\n${other}${command}\n`, {
    mode: 0o755,
  });
  writeFileSync(join(folder, FAULT_FLAGS), '');
  return path;
}

/** Prints the outcome, and returns whether the fault was injected and every check passed. */
async function runFault(bed: TestBed, fault: string, folder: string): Promise<boolean> {
  writeFileSync(join(folder, FAULT_FLAGS), NEEDS_SNAPSHOT.test(fault) ? LASTING_BLACK_HOLE : '');
  const log = join(folder, REACHED_LOG);
  rmSync(log, { force: true });
  const env = {
    // The log of a failed run then includes the members' output.
    EXPECT_DEBUG: 'true',
    FAULT: fault,
    OTHER_MEMBER: values.member,
    SCENARIO: values.scenario,
    BUSY_MACHINE: values['busy-machine'] ? 'true' : '',
  };
  const outcome = await bed.run({ package: 'robustness', name: 'TestFault', label: fault, env });
  // The suite does not check that a sleep was executed.
  const failpoint = /^\w+=\w+/.exec(fault)?.[0];
  const isReached =
    failpoint === undefined || (existsSync(log) && readFileSync(log, 'utf8').includes(failpoint));
  const verdict = isReached ? outcome.verdict : 'unreached';
  console.log(`${verdict.padEnd(9)} ${fault} ${outcome.seconds.toFixed(0)} s ${outcome.words}`);
  return verdict === 'passed';
}

async function runFaults(bed: TestBed, faults: readonly string[], folder: string): Promise<void> {
  if (faults.length === 0) throw new Error(`no fault matches "${values.only}"; see --list`);
  let passed = 0;
  for (const fault of faults) if (await runFault(bed, fault, folder)) passed++;
  console.log(`${passed} of ${faults.length} faults passed`);
  if (passed === faults.length) return;
  console.log(`the logs of failed runs are in ${bed.logs}`);
  process.exitCode = 1;
}

async function main(): Promise<void> {
  const oracles = findOracles();
  const lastRelease = findLastRelease();
  if (oracles === undefined || lastRelease === undefined) {
    throw new Error('the robustness suite is a Go program; install Go');
  }
  const folder = mkdtempSync(join(tmpdir(), 'etcd-failpoints-'));
  const { etcdctl, etcdutl } = oracles;
  const etcd = serverIn(folder);
  const bed = new TestBed({ etcd, etcdctl, etcdutl, 'etcd-last-release': lastRelease });
  try {
    bed.build(['robustness']);
    const faults = bed.faults().filter((fault) => new RegExp(values.only).test(fault));
    if (values.list) console.log(faults.join('\n'));
    else await runFaults(bed, faults, folder);
  } finally {
    bed.close();
    rmSync(folder, { recursive: true });
  }
}

if (values.help) console.log(USAGE);
else await main();
