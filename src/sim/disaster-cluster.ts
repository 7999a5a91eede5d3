// Production and drill clusters that back up to one simulated archive, with a record of their states.

import { assert } from '../base/assert.js';
import type { BackupOptions } from '../config/member-options.js';
import { BackupCluster, type Restoration } from './backup-cluster.js';
import { ArchiveChecker, type Life, type TrueState } from './checkers/archive-checker.js';
import type { ClusterMember } from './client-cluster.js';
import { nameOf } from './cluster-profile.js';
import { type DatabaseDamage, damageDatabase } from './faults/database-damage.js';
import type { SimDrive } from './world/sim-drive.js';

const KEYS = 6;
const WRITE_TIMEOUT_MS = 20_000;

export interface Running {
  readonly life: Life;
  readonly members: readonly ClusterMember[];
}

export interface Founding {
  readonly name: string;
  readonly voters: number;
  readonly options: Partial<BackupOptions> & Pick<BackupOptions, 'retentionMs'>;
  /** Absent for a cluster that starts empty. */
  readonly from?: Omit<Restoration, 'names'> & { readonly state: TrueState };
  /** Disk images to start from, without --backup-url. */
  readonly images?: { readonly drives: readonly SimDrive[]; readonly state: TrueState };
  /** A single member takes the IDs of this one. */
  readonly idsOf?: string | undefined;
}

export class DisasterCluster extends BackupCluster {
  readonly checker = new ArchiveChecker(this.bucket.objects);
  readonly lives: Life[] = [];
  writes = 0;
  private readonly lifeOfHost = new Map<string, Life>();
  private readonly damagedHosts = new Set<string>();
  private clients = 0;

  constructor(seed: number, print?: (line: string) => void) {
    super(seed, print);
    this.bucket.onCreate = (name, host) =>
      this.checker.onCreate(name, this.lifeOn(host), this.nowMs, this.damagedHosts.has(host));
    this.bucket.onRemoved = (names, host) =>
      this.checker.onRemoved(names, this.lifeOn(host), this.nowMs);
  }

  lifeOf(timelineId: string): Life {
    const life = this.lives.find(({ timelineIds }) => timelineIds.has(timelineId));
    assert(life !== undefined, 'every timeline has a writer');
    return life;
  }

  async found({ name, voters, options, from, images, idsOf }: Founding): Promise<Running> {
    const first = this.members.length;
    const hosts = Array.from({ length: voters }, (_, i) => nameOf(first + i + 1));
    const names = idsOf === undefined ? hosts : [idsOf];
    const drives =
      from === undefined ? images?.drives : await this.restoreDrives({ ...from, names });
    const { revision, values } = (from ?? images)?.state ?? { revision: 1, values: new Map() };
    const bump = from?.bumpRevision ?? 0;
    // A bump counts from the last stored revision, and an empty store has none.
    const bumped = bump === 0 ? revision : (revision === 1 ? 0 : revision) + bump;
    const { wallMs } = this;
    const life: Life = {
      name: `${name} ${this.lives.length + 1}`,
      states: [{ revision: bumped, values, sentMs: wallMs, acknowledgedMs: wallMs }],
      timelineIds: new Set(),
      retentionMs: options.retentionMs,
      isReleased: false,
    };
    this.trace(`${life.name} starts at revision ${bumped}`);
    this.lives.push(life);
    for (const host of hosts) this.lifeOfHost.set(host, life);
    // The archive must also withstand damage that page checksums miss, such as from before them.
    this.memberOptions = { ...this.memberOptions, pageChecksums: false };
    this.backUp(options);
    if (images !== undefined) this.memberOptions = { ...this.memberOptions, backup: undefined };
    await this.start(voters, drives);
    return { life, members: this.members.slice(first) };
  }

  async end({ members }: Running): Promise<void> {
    for (const member of members) await this.destroy(member);
    // Requests that are on their way to the bucket still arrive.
    await this.sleep(200);
  }

  async write(
    running: Running,
    count: number,
    pauseMs: number,
    padding = '',
    prefix = 'k',
  ): Promise<void> {
    const { life, members } = running;
    const endpoints = members.map(({ endpoint }) => endpoint);
    const client = this.newClient(`client${this.clients++}`, { endpoints });
    // A read finds a working connection, so that no write has an unknown outcome.
    await client.kv.get('k', { timeoutMs: WRITE_TIMEOUT_MS });
    for (let i = 0; i < count; i++) {
      const [key, value] = [`${prefix}${this.writes % KEYS}`, `v${this.writes++}${padding}`];
      const sentMs = this.wallMs;
      const { revision } = await client.kv.put(key, value, { timeoutMs: WRITE_TIMEOUT_MS });
      const values = new Map(life.states.at(-1)?.values).set(key, value);
      life.states.push({ revision, values, sentMs, acknowledgedMs: this.wallMs });
      await this.sleep(pauseMs);
    }
    client.close();
  }

  async restart(member: ClusterMember): Promise<void> {
    await this.crashFor(member, 300);
    await this.sleep(100);
    await this.until(() => member.running.isServing);
  }

  /** Removes the object, or changes one of its bits. */
  damage(name: string, how: 'lose' | 'alter'): void {
    const { objects } = this.bucket;
    const bytes = objects.get(name);
    assert(bytes !== undefined, 'only a stored object can be damaged');
    const at = this.world.streams.config.below(bytes.length);
    this.trace(`fault: ${how} ${name}`);
    this.checker.onDamage(name, this.nowMs);
    if (how === 'lose') objects.delete(name);
    else objects.set(name, bytes.with(at, bytes[at] ^ 1));
  }

  /** Damages the pages of the member's database that contain `text`, until `during` has finished. */
  async withDamagedDatabase(
    { name, drive }: ClusterMember,
    text: string,
    damage: DatabaseDamage,
    during: () => Promise<void>,
  ): Promise<void> {
    this.trace(`fault: ${damage} at ${text} in the database of ${name}`);
    const undo = damageDatabase(drive, text, damage);
    this.damagedHosts.add(name);
    await during();
    this.damagedHosts.delete(name);
    // An upload that has begun reads the damage.
    await this.sleep(1000);
    undo();
  }

  private lifeOn(hostName: string): Life {
    // The operator's machine only writes markers, which belong to no cluster.
    return this.lifeOfHost.get(hostName) ?? this.lives[0];
  }
}
