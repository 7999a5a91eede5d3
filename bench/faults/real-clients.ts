// The fault scenarios with clientv3, kube-apiserver, our client and doctor, mostly on the endpoints of all members.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { statusOf } from '../../test/harness/cluster-processes.js';
import { findApiServer } from '../../test/harness/kube-apiserver.js';
import { findOracles, ROOT } from '../../test/harness/oracles.js';
import { previousRelease } from '../../test/harness/release-checkout.js';
import type { Figures, Marks } from '../load/figures-table.js';
import { Programs } from '../load/programs.js';
import { findGoClient, startGoClient } from './go-client.js';
import { KubernetesClient } from './kubernetes-client.js';
import type { Machines } from './machines.js';
import {
  FAILED,
  FAILED_LATE,
  figuresOf,
  GAP,
  LAST_FAILURE,
  type Period,
  SENT,
  SLOWEST_LATE,
  WATCH_BACK,
  WATCH_GAP,
} from './observations.js';
import { startOwnClients, timeEtcdctlPut } from './own-client.js';
import {
  hangWal,
  onStage,
  type Scenario,
  type Stage,
  type StageOptions,
  slowDisk,
} from './stage.js';

const RELISTS = 'relists';
const HANDOVER = 'leader changes after, ms';
const [UNNAMED, SPARE, PASSED] = ['misses the disk', 'counts the voter', 'exits with 0'];
const ETCDCTL = 'etcdctl put, ms';
const MOVED = { ours: 2000 };
const ZERO = { ours: 0 };
const REQUESTS: Marks = { [SENT]: {}, [FAILED]: {}, [FAILED_LATE]: ZERO };
const WATCH: Marks = { [WATCH_GAP]: {}, [WATCH_BACK]: { ours: 5000 } };
const WARM_UP_MS = 1000;
const STALL_SECONDS = 9.5;

export const REAL_CLIENTS: Readonly<Record<string, Scenario>> = {
  'hung-wal': {
    rows: {
      'hung WAL, clientv3': { ...REQUESTS, ...WATCH },
      'hung WAL, doctor': { [UNNAMED]: ZERO, [SPARE]: ZERO, [PASSED]: ZERO },
    },
    isSideBySide: true,
    prepare: findGoClient,
    run: (options) => onStage(options, hungWal),
  },
  'hung-wal-kubernetes': {
    rows: { 'hung WAL, Kubernetes': { ...REQUESTS, ...WATCH, [RELISTS]: ZERO } },
    isSideBySide: true,
    prepare: () => assert.ok(findOracles() && findApiServer(), 'this needs Go and kube-apiserver'),
    run: (options) => onStage(options, hungWalUnderKubernetes),
  },
  'stalled-follower': stalledMember('follower'),
  'stalled-leader': stalledMember('leader'),
  'dead-machine': {
    rows: {
      'dead machine, survivor': { [GAP]: { ratio: 0.4 }, [FAILED]: ZERO, [WATCH_GAP]: {} },
      'dead machine, all': { [SENT]: {}, [FAILED]: {} },
    },
    prepare: findGoClient,
    run: deadMachine,
  },
  'dead-follower': {
    rows: {
      'dead follower, etcd-ts client': {
        [SENT]: {},
        [FAILED]: {},
        [LAST_FAILURE]: MOVED,
        [WATCH_GAP]: MOVED,
        [ETCDCTL]: MOVED,
      },
    },
    run: deadFollower,
  },
  'busy-slow-leader': {
    rows: {
      'slow leader, 5 MB/s': { [HANDOVER]: { ours: 5000 }, ...REQUESTS, [SLOWEST_LATE]: {} },
      'slow leader, watch': { [WATCH_GAP]: {}, [WATCH_BACK]: {} },
    },
    prepare: findGoClient,
    run: (options) => onStage(options, busySlowLeader),
  },
};

/** clientv3 knows only the member whose WAL stalls. The second row runs the last release instead of this build. */
function stalledMember(role: 'follower' | 'leader'): Scenario {
  const row = `stalled ${role}, one endpoint`;
  const figures = { [SENT]: {}, [FAILED]: {}, [GAP]: {}, [WATCH_GAP]: {} };
  const findRelease = (): string => previousRelease() ?? assert.fail('this needs the git history');
  const measure = (options: StageOptions): Promise<Figures> =>
    onStage(options, async (stage) => {
      const client = await startGoClient(stage, { members: [stage[role]], rate: 20 });
      const programs = new Programs(options.folder);
      stage.programs.after(() => programs.stop());
      const { fromMs } = await during(STALL_SECONDS, () =>
        hangWal({ ...stage, programs }, stage[role]),
      );
      await programs.stop();
      await pause(WARM_UP_MS);
      const period = { fromMs, endMs: Date.now() };
      return figuresOf(await client.finish(), period);
    });
  return {
    rows: { [row]: { ...figures, [FAILED]: ZERO }, [`${row}, last release`]: figures },
    isSideBySide: true,
    prepare: () => [findGoClient(), findRelease()],
    run: async ({ kind, folder }) => {
      const own = await measure({ kind, folder });
      if (kind.name !== 'ours') return [own, {}];
      const command = [process.execPath, join(findRelease(), 'bin', 'etcd')];
      return [
        own,
        await measure({ kind: { ...kind, command, flags: [] }, folder: join(folder, 'release') }),
      ];
    },
  };
}

async function during(seconds: number, inject: () => unknown): Promise<Period> {
  // The random part varies the fault's position between two heartbeats.
  await pause(WARM_UP_MS + 100 * Math.random());
  await inject();
  const fromMs = Date.now();
  await pause(seconds * 1000);
  return { fromMs, endMs: Date.now() };
}

async function hungWal(stage: Stage): Promise<Figures[]> {
  const client = await startGoClient(stage, { rate: 20 });
  const period = await during(12, () => hangWal(stage, stage.follower));
  const diagnosis = stage.kind.name === 'ours' ? doctor(stage) : {};
  return [figuresOf(await client.finish(), period), await diagnosis];
}

function doctor({ cluster, follower }: Stage): Promise<Figures> {
  const args = [`--endpoints=${cluster.endpoints}`, 'doctor'];
  const finding = new RegExp(`^(?!OK)[A-Z]+ +disk .*Member ${follower.name} `, 'm');
  return new Promise((resolve) => {
    execFile(join(ROOT, 'bin', 'etcdctl'), args, (error, output) =>
      resolve({
        [UNNAMED]: Number(!finding.test(output)),
        [SPARE]: Number(output.includes('1 more may fail')),
        [PASSED]: Number(error === null),
      }),
    );
  });
}

async function hungWalUnderKubernetes(stage: Stage): Promise<Figures[]> {
  const { cluster } = stage;
  const client = await KubernetesClient.start(stage);
  const watched = await client.watchedMember(cluster.members);
  const [other] = cluster.members.filter((member) => member !== watched);
  if (watched === (await cluster.leader())) await cluster.lead(other.name);
  const lists = await client.lists();
  const period = during(10, () => hangWal(stage, watched));
  const figures = figuresOf(await client.observe(period), await period);
  return [{ ...figures, [RELISTS]: (await client.lists()) - lists }];
}

async function deadMachine(options: StageOptions, machines: Machines): Promise<Figures[]> {
  const network = await machines.plugThree();
  return onStage({ ...options, network }, async (stage) => {
    const { cluster, leader, follower } = stage;
    const clients = [
      await startGoClient(stage, { members: [follower] }),
      await startGoClient(stage),
    ];
    await pause(WARM_UP_MS);
    let fromMs = 0;
    const { endMs } = await during(3, () => {
      fromMs = Date.now();
      network.disconnect(cluster.members.indexOf(leader));
      return leader.kill9();
    });
    return Promise.all(
      clients.map(async (one) => figuresOf(await one.finish(), { fromMs, endMs })),
    );
  });
}

async function deadFollower(options: StageOptions, machines: Machines): Promise<Figures[]> {
  const network = await machines.plugThree();
  return onStage({ ...options, network }, async (stage) => {
    const { cluster, follower } = stage;
    const finish = startOwnClients(stage);
    let fromMs = 0;
    const { endMs } = await during(3, () => {
      fromMs = Date.now();
      network.disconnect(cluster.members.indexOf(follower));
      return follower.kill9();
    });
    const figures = figuresOf(await finish(), { fromMs, endMs });
    return [{ ...figures, [ETCDCTL]: await timeEtcdctlPut(stage, follower) }];
  });
}

/** The writes fit into the first WAL segment, which is the one that is delayed. */
async function busySlowLeader(stage: Stage): Promise<Figures[]> {
  const watcher = await startGoClient(stage, { rate: 10 });
  const writer = await startGoClient(stage, { bytes: 100_000, watches: false });
  const leaderId = async (): Promise<bigint> => (await statusOf(stage.follower)).leader;
  const first = await leaderId();
  const running = during(10, () => slowDisk(stage, stage.leader));
  while ((await leaderId()) === first) if (await Promise.race([running, pause(100)])) break;
  const changedMs = Date.now();
  const period = await running;
  const [written, watched] = await Promise.all([writer.finish(), watcher.finish()]);
  return [
    { ...figuresOf(written, period), [HANDOVER]: changedMs - period.fromMs },
    figuresOf(watched, period),
  ];
}
