// Commands about a cluster: both etcdctls on a cluster of real members and on one of ours. What
// only asks is asked four ways, and four outputs must be one. What changes something is done once
// on each cluster, by both tools in turn, and the two must agree.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type ClusterProcesses, threeMembersIn } from '../../../harness/cluster-processes.js';
import { type Command, inFormats, run } from './etcdctl-commands.js';
import { type Printed, runEtcdctl } from './etcdctl-run.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { findOracles, OUR_ETCD, ROOT, skipWithout } from '../../../harness/oracles.js';

const oracles = findOracles();
const skip = skipWithout(oracles);
const REAL = oracles?.etcdctl ?? '';
const OURS = join(ROOT, 'bin', 'etcdctl');
const FORMATS = ['simple', 'json', 'fields', 'table'];
const CHANGE_FORMATS = ['simple', 'json'];
const POLL_MS = 100;
const PATIENCE_MS = 40_000;

const EARLY = /unhealthy cluster|not enough started|in sync with leader/;
/** No command is to be refused for this. */
const UNHEALTHY = /unhealthy cluster/;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, POLL_MS));

const STATUS = run('endpoint status --cluster -w json');

function speaking(version: string, members: number): RegExp {
  return new RegExp(`("storageVersion":"${version}".*){${members}}`);
}

/** Two clusters that are told the same. */
class Comparison {
  private readonly clusters: readonly ClusterProcesses[];
  private ran = 0;
  private readonly wrong: string[] = [];

  constructor(clusters: readonly ClusterProcesses[]) {
    this.clusters = clusters;
  }

  /** Changes nothing: every tool on every cluster. */
  async ask(...commands: readonly Command[]): Promise<void> {
    for (const command of commands) {
      const runs = this.clusters.flatMap((cluster) =>
        [REAL, OURS].map((etcdctl) => this.run(cluster, etcdctl, command)),
      );
      this.judge(command, await Promise.all(runs));
    }
  }

  /** Changes something: one tool on each cluster, the other way round each time. */
  async change(...commands: readonly Command[]): Promise<void> {
    for (const command of commands) {
      const tools = this.ran % 2 === 0 ? [REAL, OURS] : [OURS, REAL];
      const runs = this.clusters.map((cluster, i) => this.run(cluster, tools[i] ?? '', command));
      this.judge(command, await Promise.all(runs));
    }
  }

  /** Until both clusters print this. */
  async until(command: Command, pattern: RegExp): Promise<void> {
    const deadlineMs = Date.now() + PATIENCE_MS;
    for (const cluster of this.clusters) {
      for (;;) {
        const { stdout, stderr } = await this.run(cluster, REAL, command);
        if (pattern.test(stdout)) break;
        const words = `etcdctl ${command.args.join(' ')}: never ${pattern}\n${stdout}${stderr}`;
        assert.ok(Date.now() < deadlineMs, words);
        await pause();
      }
    }
  }

  finish(): void {
    console.log(`ran ${this.ran} commands, ${this.wrong.length} differences`);
    assert.deepEqual(this.wrong, [], this.wrong.join('\n'));
  }

  private async run(
    cluster: ClusterProcesses,
    etcdctl: string,
    command: Command,
  ): Promise<Printed> {
    const endpoint = cluster.endpoints;
    const args = await Promise.all(command.args.map((arg) => idsIn(arg, cluster)));
    for (const deadlineMs = Date.now() + PATIENCE_MS; ; await pause()) {
      const printed = await runEtcdctl({ etcdctl, endpoint, command: { ...command, args } });
      // Members count as healthy, and learners as ready, only after a while.
      const early = command.status === undefined ? EARLY : UNHEALTHY;
      const isEarly = early.test(printed.stderr);
      if (!isEarly || Date.now() > deadlineMs) return printed;
    }
  }

  private judge(command: Command, printed: readonly Printed[]): void {
    this.ran += 1;
    const line = `etcdctl ${command.args.join(' ')}`;
    const membersCount = this.clusters[0]?.members.length ?? 0;
    const [expected] = printed;
    if (expected?.status !== (command.status ?? 0)) {
      this.wrong.push(`${line}: exit ${expected?.status}, ${expected?.stderr}`);
    }
    const texts = new Set(printed.map((one) => JSON.stringify(sorted(one, command, membersCount))));
    if (texts.size > 1) this.wrong.push([line, ...texts].join('\n  '));
  }
}

/**
 * `$a` stands for the id of the member a, `$new` for one that has not started, `$url` for where the
 * newest is to be reached.
 */
async function idsIn(arg: string, cluster: ClusterProcesses): Promise<string> {
  if (arg.endsWith('$url')) return arg.replace('$url', cluster.members.at(-1)?.peerUrl ?? '');
  const name = /^\$(\w+)$/.exec(arg)?.[1];
  return name === undefined ? arg : cluster.idOf(name === 'new' ? '' : name);
}

/** Ids of added members come from the time: they may stand anywhere in a list. */
function sorted(printed: Printed, command: Command, membersCount: number): Printed {
  const { args } = command;
  const isMixed = args[0] === 'member' || args.includes('health') || membersCount > 3;
  if (!isMixed) return printed;
  const words = printed.stdout.split(/[\s,{}[\]"]+/).sort();
  return { ...printed, stdout: words.join(' ') };
}

/** A fourth member, from its announcement to its removal. */
async function joinAndLeave(
  clusters: readonly ClusterProcesses[],
  comparison: Comparison,
): Promise<void> {
  const joining = await Promise.all(clusters.map((cluster) => cluster.joining('d')));
  await comparison.change(run('member add d --peer-urls=$url --learner -w json'));
  for (const member of joining) member.spawn();
  await comparison.until(STATUS, speaking('3.7.0', 4));
  await comparison.ask(
    run('get k'),
    run('member list'),
    ...inFormats(FORMATS, 'endpoint status --cluster'),
    run('endpoint health --cluster', { status: 1 }),
  );
  await comparison.change(run('member promote $d'));
  // The learner may apply its promotion later than the member that responded.
  await comparison.until(STATUS, /^(?!.*"isLearner":true).*"leader"/s);
  await comparison.ask(run('endpoint status --cluster'), run('endpoint health --cluster'));
  await comparison.change(run('move-leader $d'), run('put k w'), run('member remove $d -w json'));
  const exits = await Promise.all(joining.map((member) => member.ended(PATIENCE_MS)));
  assert.deepEqual(exits[1], exits[0]);
  // Real members go on asking the removed leader until they have another.
  await comparison.until(run('endpoint status'), /2.1 GB, true, false/);
  await comparison.change(run('put k x'));
}

async function startBoth(t: TestContext): Promise<readonly ClusterProcesses[]> {
  const folder = temporaryFolder(t, 'etcdctl-cluster');
  const clusters = await Promise.all(
    [oracles?.etcd ?? '', OUR_ETCD].map((binary, i) =>
      threeMembersIn(join(folder, `${i}`), binary),
    ),
  );
  t.after(() => Promise.all(clusters.map((cluster) => cluster.kill9())));
  await Promise.all(clusters.map((cluster) => cluster.start()));
  return clusters;
}

test('both etcdctls print the same on clusters of both servers', { skip }, async (t) => {
  const clusters = await startBoth(t);
  const comparison = new Comparison(clusters);
  await comparison.until(STATUS, speaking('3.7.0', 3));
  await comparison.change(run('move-leader $a'), run('put k v'));
  await comparison.ask(
    ...inFormats(FORMATS, 'member list'),
    ...inFormats(FORMATS, 'endpoint status --cluster'),
    ...inFormats(FORMATS, 'endpoint health --cluster'),
    ...inFormats(FORMATS, 'endpoint hashkv --cluster'),
    run('member list --consistency=s'),
    run('member list --hex -w json'),
    run('downgrade validate 3.6'),
    run('downgrade validate 3.5', { status: 1 }),
    run('move-leader 77', { status: 1 }),
  );
  await comparison.change(
    ...inFormats(CHANGE_FORMATS, 'move-leader $b'),
    run('move-leader $a'),
    run('member add d --peer-urls=http://127.0.0.1:1 --learner'),
    run('member add e --peer-urls=http://127.0.0.1:2 --learner', { status: 1 }),
    run('member add e --peer-urls=http://127.0.0.1:1,http://127.0.0.1:9', { status: 1 }),
    run('move-leader $new', { status: 1 }),
    run('member promote $new', { status: 1 }),
    run('member promote $a', { status: 1 }),
    run('member update $new --peer-urls=http://127.0.0.1:3 -w json'),
  );
  await comparison.ask(
    ...inFormats(FORMATS, 'member list'),
    run('endpoint status --cluster'),
    run('endpoint health --cluster'),
  );
  await comparison.change(
    run('member remove $new -w json'),
    run('member remove 77', { status: 1 }),
    run('member add f --peer-urls=http://127.0.0.1:4,http://127.0.0.1:5 -w json'),
    run('member remove $new'),
    run('downgrade enable 3.6'),
  );
  await comparison.until(STATUS, speaking('3.6.0', 3));
  await comparison.ask(
    ...inFormats(FORMATS, 'endpoint status --cluster'),
    run('downgrade validate 3.6', { status: 1 }),
    run('downgrade validate 3.5', { status: 1 }),
  );
  await comparison.change(run('downgrade cancel -w json'));
  await comparison.until(STATUS, speaking('3.7.0', 3));
  await comparison.ask(run('endpoint status --cluster'));
  await joinAndLeave(clusters, comparison);
  comparison.finish();
});
