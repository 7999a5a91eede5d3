// The member of the revocation table: a real process with TLS, the v2 API and a gRPC proxy, on which
// the user alice has one kind of credential.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Client } from '../../src/client/client.js';
import { Authority } from '../harness/authority.js';
import { newMember, OUR_ETCD } from '../harness/built-server.js';
import { temporaryFolder } from '../harness/folders.js';
import { IdentityProvider } from '../harness/identity-provider.js';
import { freePort } from '../harness/member-process.js';
import { openClient } from '../harness/open-client.js';
import { startProxy } from '../harness/proxy-process.js';
import { DescribedCalls } from './described-calls.js';

export const CREDENTIALS = [
  'simple token',
  'JWT',
  'tenant',
  'certificate',
  'ID token',
  'none',
] as const;
export type Credential = (typeof CREDENTIALS)[number];

/** It includes the keys of the v2 API. */
export const GRANTED = { key: '/', rangeEnd: 'l' };

export class RevocationMember {
  readonly credential: Credential;
  url: string;
  peerUrl: string;
  direct: DescribedCalls;
  proxy: DescribedCalls;
  root: Client['rpc'];
  /** Another user with the same keys as alice, who keeps its access. */
  bob: Client['rpc'];
  private provider: IdentityProvider | undefined;

  constructor(credential: Credential) {
    this.credential = credential;
  }

  async start(t: TestContext, flags: readonly string[] = []): Promise<void> {
    const folder = temporaryFolder(t, 'revocation');
    const member = newMember(t);
    await member.choosePorts();
    this.url = member.clientUrl;
    this.peerUrl = member.peerUrl;
    const own = await this.credentialFlags(t, folder);
    await member.start([...own, ...flags, '--enable-v2', '--bcrypt-cost=4', '--unsafe-no-fsync']);
    if (this.credential === 'certificate') {
      const [ca, cert, key] = ['ca.pem', 'alice.pem', 'alice.key'].map((name) =>
        readFileSync(join(folder, name)),
      );
      this.direct = new DescribedCalls(this.url.replace('http', 'https'), { ca, cert, key });
    } else {
      const proxy = await startProxy(t, OUR_ETCD, { kind: 'grpc-proxy', endpoints: [this.url] });
      this.direct = new DescribedCalls(this.url);
      this.proxy = new DescribedCalls(proxy.url);
    }
    [this.root, this.bob] = ['root', 'bob'].map(
      (user) =>
        openClient(t, { endpoints: this.url, timeoutMs: 60_000, account: { user, password: 'p' } })
          .rpc,
    );
    if (this.credential === 'tenant') await this.root.tenant.tenantAdd({ name: 'team' });
    await this.root.auth.userAdd({ name: 'root', password: 'p' });
    await this.root.auth.userGrantRole({ user: 'root', role: 'root' });
    await this.createUser('bob');
    await this.root.auth.authEnable();
  }

  private async credentialFlags(t: TestContext, folder: string): Promise<string[]> {
    if (this.credential === 'JWT') {
      writeFileSync(join(folder, 'secret'), 'secret');
      return [`--auth-token=jwt,sign-method=HS256,priv-key=${folder}/secret`];
    }
    if (this.credential === 'ID token') {
      this.provider = new IdentityProvider(await freePort());
      await this.provider.start();
      t.after(() => this.provider.stop());
      return [`--oidc-issuer=${this.provider.issuer}`, '--oidc-audience=etcd', '--oidc-allow-root'];
    }
    if (this.credential !== 'certificate') return [];
    const ca = new Authority(folder);
    const { cert, key } = ca.issue('server', {
      subject: '/CN=server',
      extensions: ['subjectAltName=IP:127.0.0.1'],
    });
    ca.issue('alice', { subject: '/CN=alice' });
    return [
      `--listen-client-urls=${this.url},${this.url.replace('http', 'https')}`,
      `--cert-file=${cert}`,
      `--key-file=${key}`,
      `--trusted-ca-file=${ca.cert}`,
      '--client-cert-auth',
    ];
  }

  /** Replaces the user and its role, which has the same name. */
  async createUser(name: string): Promise<void> {
    const { auth, tenant } = this.root;
    if ((await auth.userList()).users.includes(name)) await auth.userDelete({ name });
    if ((await auth.roleList()).roles.includes(name)) await auth.roleDelete({ role: name });
    await auth.userAdd({ name, password: 'p' });
    if (this.credential === 'tenant') await tenant.tenantAddUser({ name: 'team', user: name });
    else {
      await auth.roleAdd({ name });
      await auth.roleGrantPermission({ name, perm: { ...GRANTED, permType: 2 } });
      await auth.userGrantRole({ user: name, role: name });
    }
  }

  /** Undefined while authentication is off. */
  async logIn(name: string): Promise<string | undefined> {
    const { auth } = this.root;
    if (!(await auth.authStatus()).enabled) return undefined;
    return (await auth.authenticate({ name, password: 'p' })).token;
  }

  async tokenOfAlice(): Promise<string | undefined> {
    if (this.credential === 'certificate' || this.credential === 'none') return undefined;
    return this.provider?.tokenFor('alice') ?? this.logIn('alice');
  }
}
