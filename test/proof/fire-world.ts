// A cluster under fire: its members, the clients that write and read through all of them, the two
// watchers, and what the scenes do to it. Members have a network that can be cut, and the last
// one a disk of its own that can be full, where the test has namespaces.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, statfsSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { OUR_ETCD } from '../harness/built-server.js';
import { type ClusterProcesses, foundersIn } from '../harness/cluster-processes.js';
import type { MemberProcess } from '../harness/member-process.js';
import { temporaryFolder } from '../harness/folders.js';
import { FireClients } from '../harness/fire-clients.js';
import { FIRST_KEY, Follower, historyOf, LAST_KEY } from './follower.js';
import { SeveredNetwork } from '../harness/protocols/severed-network.js';

const MEMBERS = 3;
/** How long the roaming watcher stays at a member. */
const HOP_MS = 250;
const DISK_SIZE = '1g';
const SPARE_BYTES = 16_384;
const SPARE_BYTES_MAX = 1_048_576;
/** Snapshots are frequent, and little log is kept behind them. */
const FLAGS = ['--snapshot-count=2000', '--snapshot-catchup-entries=500'];

export class FireWorld {
  readonly cluster: ClusterProcesses;
  readonly clients: FireClients;
  private readonly network: SeveredNetwork | undefined;
  /** Stays at a member until the stream breaks. */
  private readonly steady = new Follower('steady', FIRST_KEY, LAST_KEY);
  private readonly roaming = new Follower('roaming', FIRST_KEY, LAST_KEY);
  private isOver = false;
  private readonly following: Promise<unknown>;

  private constructor(cluster: ClusterProcesses, network: SeveredNetwork | undefined) {
    this.cluster = cluster;
    this.network = network;
    this.clients = new FireClients(cluster.members.map(({ clientUrl }) => clientUrl));
    this.following = Promise.all([this.follow(this.steady), this.follow(this.roaming, HOP_MS)]);
  }

  static async start(t: TestContext, hasNamespaces: boolean): Promise<FireWorld> {
    // What began last ends first.
    const ends: (() => unknown)[] = [];
    t.after(async () => {
      for (const end of ends.reverse()) await end();
    });
    const folder = temporaryFolder(t, 'fire');
    const network = hasNamespaces ? await SeveredNetwork.plugged(MEMBERS) : undefined;
    ends.push(() => network?.unplug());
    const binaries = Array.from(
      { length: MEMBERS },
      (_, at) => network?.launcher(folder, at, OUR_ETCD) ?? OUR_ETCD,
    );
    const hosts = network?.hosts ?? [];
    const cluster = await foundersIn(folder, { binaries, hosts, flags: FLAGS });
    if (hasNamespaces) ends.push(mountDisk(cluster.member(MEMBERS - 1).dataDir));
    ends.push(() => cluster.kill9());
    await cluster.start();
    const world = new FireWorld(cluster, network);
    ends.push(() => world.end());
    await Promise.all([world.steady.begun(), world.roaming.begun()]);
    world.clients.begin();
    return world;
  }

  /** Once all members agree who it is. */
  leader(): Promise<MemberProcess> {
    return this.cluster.leader();
  }

  async followers(): Promise<MemberProcess[]> {
    const leader = await this.leader();
    return this.cluster.members.filter((member) => member !== leader);
  }

  /** All members serve, and have the same content at one revision. */
  async settled(): Promise<void> {
    await Promise.all(this.cluster.members.map((member) => member.untilServing()));
    await this.cluster.assertEqualHashes();
  }

  /** What `from` sends to `to` is lost while `scene` runs. */
  async without(
    links: readonly (readonly [from: MemberProcess, to: MemberProcess])[],
    scene: () => Promise<void>,
  ): Promise<void> {
    const { network, cluster } = this;
    assert.ok(network !== undefined);
    const places = links.map((link) => link.map((member) => cluster.members.indexOf(member)));
    for (const [from = 0, to = 0] of places) network.cut(from, to);
    await scene();
    for (const [from = 0, to = 0] of places) network.heal(from, to);
  }

  /** The end of everything, and the judgement. Returns how many events were watched. */
  async judged(): Promise<number> {
    await this.clients.stop();
    await this.settled();
    const history = await historyOf(this.cluster.member(0).clientUrl);
    const found = new Map<string, number>();
    for (const [revision, { changes }] of history.published) {
      for (const { key } of changes) {
        assert.equal(found.get(key), undefined, `${key} was put once`);
        found.set(key, revision);
      }
    }
    for (const [key, revision] of this.clients.acknowledged) {
      assert.equal(found.get(key), revision, `${key} was acknowledged at revision ${revision}`);
    }
    const newest = Math.max(...history.published.keys());
    const watchers = [this.steady, this.roaming];
    // Who follows no more reaches nothing.
    await Promise.race([
      Promise.all(watchers.map((watcher) => watcher.reach(newest))),
      this.following,
    ]);
    await this.end();
    for (const watcher of watchers) {
      watcher.judge(history, newest);
      assert.equal(watcher.events, found.size, `${watcher.name} was told everything`);
    }
    return 2 * found.size;
  }

  private async end(): Promise<void> {
    this.isOver = true;
    for (const watcher of [this.steady, this.roaming]) watcher.leave();
    // What they have to say against it was said where it was awaited.
    await Promise.allSettled([this.following, this.clients.stop()]);
  }

  private async follow(watcher: Follower, stayMs?: number): Promise<void> {
    for (let at = 0; !this.isOver; at = (at + 1) % MEMBERS) {
      const timer = stayMs === undefined ? undefined : setTimeout(() => watcher.leave(), stayMs);
      await watcher.follow(this.cluster.member(at).clientUrl);
      clearTimeout(timer);
    }
  }
}

/** A small file system in memory: this member's disk. Returns its end. */
function mountDisk(path: string): () => void {
  mkdirSync(path);
  mount('-t', 'tmpfs', '-o', `mode=700,size=${DISK_SIZE}`, 'tmpfs', path);
  return () => spawnSync('umount', [path]);
}

/** Hardly a byte more fits until `makeRoom`. */
export function fillDisk(path: string): void {
  // It cannot be smaller than what is on it, and that grows at this moment.
  for (let spareBytes = 0; ; spareBytes += SPARE_BYTES) {
    const { blocks, bfree, bsize } = statfsSync(path);
    const size = (blocks - bfree) * bsize + spareBytes;
    if (spawnSync('mount', ['-o', `remount,size=${size}`, path]).status === 0) return;
    assert.ok(spareBytes < SPARE_BYTES_MAX, `${path} cannot be made smaller`);
  }
}

export function makeRoom(path: string): void {
  mount('-o', `remount,size=${DISK_SIZE}`, path);
}

function mount(...args: readonly string[]): void {
  const { status, stderr } = spawnSync('mount', args, { encoding: 'utf8' });
  assert.equal(status, 0, `mount ${args.join(' ')}: ${stderr}`);
}
