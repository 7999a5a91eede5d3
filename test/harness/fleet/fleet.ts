// A cluster with authentication, and a fleet of clientv3 programs on it.
//
// Each program has its own client, a session, a registration key with the session's lease, and a watch
// of one shared key. It never replaces a watch or a session by itself, so every loss is counted.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '../../../src/client/client.js';
import { type ClusterProcesses, foundersIn } from '../cluster-processes.js';
import { eventually } from '../eventually.js';
import type { MemberProcess } from '../member-process.js';
import { FleetPrograms, type Losses } from './programs.js';

const USERS_COUNT = 10;
const ROLE = 'fleet';
const WATCHED_KEY = 'fleet/config';
const REGISTRATIONS = 'fleet/programs/';
const ROOT_ACCOUNT = { user: 'root', password: 'password of root' };
/** The administrator waits behind the connections and logins of the fleet. */
const ADMIN_WAITS = { timeoutMs: 60_000, connectTimeoutMs: 60_000, keepalive: false } as const;
const PATIENCE_MS = 600_000;
const RETRY_PAUSE_MS = 200;

export interface FleetOptions {
  /** A server's program, and the arguments before its flags. */
  readonly command: readonly string[];
  readonly flags: readonly string[];
  readonly folder: string;
  readonly membersCount: number;
  readonly programsCount: number;
  readonly tokens: 'simple' | 'jwt';
}

export class Fleet {
  readonly cluster: ClusterProcesses;
  readonly programs: FleetPrograms;
  private readonly admin: Client;
  private readonly programsCount: number;
  private value = 0;

  /** Nothing serves until `start`. */
  static async create(options: FleetOptions): Promise<Fleet> {
    const [binary, ...leadingArgs] = options.command;
    const cluster = await foundersIn(options.folder, {
      binaries: new Array<string>(options.membersCount).fill(binary),
      leadingArgs,
      patienceMs: PATIENCE_MS,
      flags: ['--log-level=warn', ...tokenFlags(options), ...options.flags],
    });
    return new Fleet(cluster, options);
  }

  private constructor(cluster: ClusterProcesses, options: FleetOptions) {
    const endpoints = cluster.members.map(({ clientUrl }) => clientUrl);
    this.cluster = cluster;
    this.programsCount = options.programsCount;
    this.programs = new FleetPrograms({ ...options, usersCount: USERS_COUNT, endpoints });
    this.admin = new Client({ endpoints, account: ROOT_ACCOUNT, ...ADMIN_WAITS });
  }

  async start(): Promise<void> {
    await this.cluster.start();
    await enableAuthentication(this.cluster.endpoints);
    await this.publish();
    await this.programs.run('start');
  }

  /** Sends its signals before it first waits. */
  async stop(): Promise<void> {
    this.programs.kill();
    this.admin.close();
    await this.cluster.kill9();
  }

  /** Puts the next value into the watched key. */
  async publish(): Promise<void> {
    const value = String(++this.value);
    await patiently(() => this.admin.kv.put(WATCHED_KEY, value));
  }

  /** Grants the fleet's role another prefix, which makes every JWT old. */
  async changeRole(): Promise<void> {
    const prefix = `more/${this.value}/`;
    await patiently(() => this.admin.roles.grant(ROLE, 'read', { prefix }));
  }

  leader(): Promise<MemberProcess> {
    return patiently(async () => {
      const { leader } = await this.admin.rpc.maintenance.status({});
      const { members } = await this.admin.rpc.cluster.memberList({});
      const name = members.find(({ id }) => id === leader)?.name;
      return this.cluster.member(this.cluster.members.findIndex((each) => each.name === name));
    });
  }

  /** Publishes a value. A watch is alive if it delivers that, after each earlier one exactly once. */
  async lostWatches(): Promise<Losses> {
    await this.publish();
    return this.programs.run(`watches ${this.value}`);
  }

  /** A session is alive if its program has received a renewal since this time. */
  lostSessions(sinceUnixMs: number): Promise<Losses> {
    return this.programs.run(`sessions ${sinceUnixMs}`);
  }

  /** A registration is alive if its key exists, with the lease that its value names. */
  async lostRegistrations(): Promise<Losses> {
    const range = { key: REGISTRATIONS, rangeEnd: `${REGISTRATIONS}~` };
    const { kvs } = await patiently(() => this.admin.rpc.kv.range(range));
    const alive = kvs.filter(({ value, lease }) => Buffer.from(value).toString() === String(lease));
    const count = this.programsCount - alive.length;
    return count === 0 ? {} : { 'the key is missing, or has another lease': count };
  }
}

function patiently<Result>(attempt: () => Promise<Result>): Promise<Result> {
  return eventually(attempt, RETRY_PAUSE_MS, PATIENCE_MS);
}

function tokenFlags({ tokens, folder }: FleetOptions): string[] {
  if (tokens === 'simple') return [];
  const path = join(folder, 'jwt-secret');
  writeFileSync(path, 'the secret of a temporary cluster');
  return [`--auth-token=jwt,sign-method=HS256,priv-key=${path}`];
}

async function enableAuthentication(endpoints: string): Promise<void> {
  const client = new Client({ endpoints: endpoints.split(','), ...ADMIN_WAITS });
  try {
    await client.roles.add(ROLE);
    await client.roles.grant(ROLE, 'readwrite', { prefix: 'fleet/' });
    for (let i = 0; i < USERS_COUNT; i++) {
      await client.users.add(`user-${i}`, `password of user-${i}`);
      await client.users.grantRole(`user-${i}`, ROLE);
    }
    await client.users.add(ROOT_ACCOUNT.user, ROOT_ACCOUNT.password);
    await client.users.grantRole(ROOT_ACCOUNT.user, 'root');
    await client.auth.enable();
  } finally {
    client.close();
  }
}
