// The member of the walk: a real process under a memory cap, with authentication, a tenant, an OIDC
// provider, an audit log, and data that makes large responses.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../src/client/client.js';
import { freePort, type MemberProcess } from '../harness/member-process.js';
import { temporaryFolder } from '../harness/folders.js';
import { IdentityProvider } from '../harness/identity-provider.js';
import { STORED, WIDE } from './walked-methods.js';
import { startServer } from '../harness/built-server.js';
import { openClient } from '../harness/open-client.js';

export interface Caller {
  readonly kind: 'root' | 'user' | 'tenant' | 'no login' | 'withdrawn key';
  /** As the audit log names it. */
  readonly user: string;
  token(): Promise<string | undefined>;
}

const HEAP_MIB_MAX = 256;
/** Buffers are outside the heap, so the peak of resident memory has a limit of its own. */
const RESIDENT_MIB_MAX = 1024;
const PATIENCE_MS = 60_000;
const MEGABYTE = 'x'.repeat(1_000_000);

export class WalkedMember {
  readonly callers: Caller[] = [];
  process: MemberProcess;
  provider: IdentityProvider;
  ports: Record<'client' | 'metrics' | 'peer', number>;
  root: Client;
  memberId: bigint;
  clusterId: bigint;
  private readonly t: TestContext;
  private readonly auditPath: string;
  private readonly folder: string;
  private signs = 0;

  constructor(t: TestContext) {
    this.t = t;
    this.folder = temporaryFolder(t, 'walk');
    this.auditPath = join(this.folder, 'audit.log');
  }

  async start(): Promise<void> {
    this.provider = new IdentityProvider(await freePort());
    await this.provider.start();
    this.t.after(() => this.provider.stop());
    const metrics = await freePort();
    this.process = await startServer(this.t, {
      dataDir: join(this.folder, 'data'),
      env: { NODE_OPTIONS: `--max-old-space-size=${HEAP_MIB_MAX}` },
      flags: [
        ...[`--audit-log=${this.auditPath}`, `--listen-metrics-urls=http://127.0.0.1:${metrics}`],
        ...[`--oidc-issuer=${this.provider.issuer}`, '--oidc-audience=etcd', '--oidc-allow-root'],
        ...['--bcrypt-cost=4', '--enable-pprof', '--auth-token-ttl=3600', '--unsafe-no-fsync'],
      ],
    });
    this.ports = { client: this.process.clientPort, peer: this.process.peerPort, metrics };
    await this.addUsers();
    this.root = this.connect({ user: 'root', password: 'p' });
    await this.fill(this.root);
    await this.fill(this.connect({ user: 'tenant', password: 'p' }));
  }

  connect(account?: object): Client {
    const endpoints = this.process.clientUrl;
    const keepalive = { intervalMs: 10_000, timeoutMs: PATIENCE_MS };
    const limits = { timeoutMs: PATIENCE_MS, connectTimeoutMs: PATIENCE_MS, keepalive };
    return openClient(this.t, { endpoints, ...limits, ...(account && { account }) });
  }

  private async addUsers(): Promise<void> {
    const { auth, tenant, maintenance } = this.connect().rpc;
    const { header } = await maintenance.status();
    this.memberId = header.memberId;
    this.clusterId = header.clusterId;
    for (const name of ['root', 'sso', 'user', 'tenant', WIDE]) {
      await auth.userAdd({ name, password: 'p' });
    }
    for (const name of ['app', WIDE]) await auth.roleAdd({ name });
    await auth.roleGrantPermission({
      name: 'app',
      perm: { permType: 2, key: 'k/', rangeEnd: 'k0' },
    });
    await auth.roleGrantPermission({ name: WIDE, perm: { key: MEGABYTE } });
    const roles = { root: 'root', sso: 'root', user: 'app' };
    for (const [user, role] of Object.entries(roles)) await auth.userGrantRole({ user, role });
    for (let i = 0; i < 32; i++) {
      const name = String(i).padEnd(32_000, 'x');
      await auth.userAdd({ name, options: { noPassword: true } });
      await auth.roleAdd({ name });
      await auth.userGrantRole({ user: WIDE, role: name });
    }
    await tenant.tenantAdd({ name: 'team' });
    await tenant.tenantAddUser({ name: 'team', user: 'tenant' });
    await auth.authEnable();
    for (const user of ['root', 'user', 'tenant'] as const) {
      const { token } = await auth.authenticate({ name: user, password: 'p' });
      this.callers.push({ kind: user, user, token: async () => token });
    }
    this.callers.push({ kind: 'no login', user: '', token: async () => undefined });
  }

  private async fill({ rpc: { kv, lease, election } }: Client): Promise<void> {
    await kv.put({ key: STORED.big, value: MEGABYTE });
    await lease.leaseGrant({ id: STORED.lease, ttl: 3600 });
    await election.campaign({ name: STORED.election, lease: STORED.lease, value: MEGABYTE });
    const keys = Array.from({ length: 100 }, (_, i) => `${STORED.leased}${i}`.padEnd(10_000, 'x'));
    await Promise.all(keys.map((key) => kv.put({ key: `${key}/`, lease: STORED.lease })));
  }

  /** The member is within its cap, and a write passes the log, apply and the store. */
  async assertServes(after: string): Promise<void> {
    const sign = String(++this.signs);
    try {
      await this.root.kv.put('sign', sign);
      assert.equal((await this.root.kv.get('sign'))?.text, sign);
    } catch (error) {
      assert.fail(`after ${after}: ${error}\n${this.process.logText.slice(-3000)}`);
    }
    const peakMib = this.peakMib();
    assert.ok(peakMib < RESIDENT_MIB_MAX, `after ${after}: the member peaked at ${peakMib} MiB`);
  }

  peakMib(): number {
    const status = readFileSync(`/proc/${this.process.pid}/status`, 'utf8');
    return Math.round(Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1]) / 1024);
  }

  /** Waits, for at most 3 s, until the member has done what it will do with its requests. */
  async untilIdle(): Promise<void> {
    const ticks = (): string =>
      readFileSync(`/proc/${this.process.pid}/stat`, 'utf8').replace(/^.*\) /, '');
    let before = '';
    for (let i = 0; i < 100 && this.process.isRunning; i++) {
      const fields = ticks().split(' ');
      const now = `${fields[11]} ${fields[12]}`;
      if (now === before && fields[0] === 'S') return;
      before = now;
      await sleep(30);
    }
  }

  auditLines(): string[] {
    return readFileSync(this.auditPath, 'utf8').split('\n').slice(0, -1);
  }

  /** Waits until the lines after `from` have an entry for each of `wanted`: "user method". */
  async assertAudited(from: number, wanted: readonly string[]): Promise<void> {
    for (const deadlineMs = Date.now() + 20_000; ; await sleep(20)) {
      const missing = [...wanted];
      for (const line of this.auditLines().slice(from)) {
        const { user, method } = JSON.parse(line);
        const at = missing.findIndex((one) => [`${user} ${method}`, `* ${method}`].includes(one));
        if (at >= 0) missing.splice(at, 1);
      }
      if (missing.length === 0) return;
      if (Date.now() > deadlineMs) assert.fail(`no audit line for: ${missing.join(', ')}`);
    }
  }
}
