// Three members with mutual TLS and authentication, and the manual's procedures on them. The members
// get the individual TLS flags, so that INTEROP_OURS can run the same steps on Go etcd.

import { execFile } from 'node:child_process';
import { appendFileSync, copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { Pki } from '../../../harness/certs-command.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { eventually } from '../../../harness/eventually.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { MemberProcess } from '../../../harness/member-process.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';

const NUMBERS = [1, 2, 3];
const IS_GO_ETCD = process.env.INTEROP_OURS !== undefined;

class TlsMember extends MemberProcess {
  override get clientUrl(): string {
    return super.clientUrl.replace('http:', 'https:');
  }
}

export class SecureCluster {
  readonly pki: Pki;
  readonly members: readonly MemberProcess[];
  private readonly nextPki: Pki;

  constructor(t: TestContext) {
    this.pki = newPki(t);
    this.nextPki = newPki(t);
    const folder = temporaryFolder(t, 'members');
    const initialCluster = NUMBERS.map((n) => `m${n}=https://127.0.0.1:${2380 + n}`).join();
    this.members = NUMBERS.map(
      (n) =>
        new TlsMember({
          binary: OUR_ETCD,
          name: `m${n}`,
          dataDir: join(folder, `m${n}`),
          clientPort: 2370 + n,
          peerPort: 2380 + n,
          peerScheme: 'https',
          initialCluster,
          flags: tlsFlags(this.pki.path(`members/m${n}`)),
        }),
    );
    t.after(() => this.kill9());
  }

  async start(): Promise<void> {
    await this.startMembers(this.members);
    await this.etcdctl('user add root --no-password');
    await this.etcdctl('auth enable');
  }

  /** Runs as root, against the running members. */
  etcdctl(line: string): Promise<string> {
    const urls = this.members.filter((each) => each.isRunning).map((each) => each.clientUrl);
    const certs = `--certs-dir=${this.pki.path('clients/root')}`;
    return new EtcdctlProcess(urls.join(), `${certs} ${line}`).output();
  }

  async startMembers(members: readonly MemberProcess[]): Promise<void> {
    for (const member of members) member.spawn();
    await eventually(() => this.etcdctl('endpoint health'));
  }

  async leader(): Promise<MemberProcess> {
    const rows = (await this.etcdctl('endpoint status')).split('\n');
    const url = rows.find((row) => row.includes(', true, ')).split(', ')[0];
    return this.members.find(({ clientUrl }) => clientUrl === url);
  }

  async restartOneAtATime(): Promise<void> {
    for (const member of this.members) {
      await member.stop();
      await this.startMembers([member]);
    }
  }

  /** "Rotate the CAs" in docs/operating/CERTIFICATES.md. */
  async rotateCas(afterStep: () => Promise<void>): Promise<void> {
    const files = readdirSync(this.nextPki.root, { recursive: true, encoding: 'utf8' });
    const deployed = files.filter((file) => /^(members|clients)\/.*\.(crt|key)$/.test(file));
    const cas = deployed.filter((file) => file.endsWith('ca.crt'));
    const pairs = deployed.filter((file) => !cas.includes(file));
    const append = (from: string, to: string): void => appendFileSync(to, readFileSync(from));
    for (const [names, install] of [
      [cas, append],
      [pairs, copyFileSync],
      [cas, copyFileSync],
    ] as const) {
      for (const name of names) install(this.nextPki.path(name), this.pki.path(name));
      if (IS_GO_ETCD && names === cas) await this.restartOneAtATime();
      await afterStep();
    }
  }

  /** "Recover from quorum loss" in docs/operating/DISASTER_RECOVERY.md. */
  async killAndRecover(): Promise<void> {
    const [survivor, ...others] = this.members;
    await this.kill9();
    const etcdutl = join(ROOT, 'bin/etcdutl');
    await promisify(execFile)(etcdutl, ['recover', '--in-place', survivor.dataDir]);
    await this.startMembers([survivor]);
    for (const member of others) {
      const output = await this.etcdctl(`member join --data-dir=${member.dataDir}`);
      member.spawn();
      if (IS_GO_ETCD) await eventually(() => this.etcdctl(/member promote \w+/.exec(output)[0]));
      await eventually(() => this.etcdctl('endpoint health'));
    }
  }

  private async kill9(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill9()));
  }
}

function newPki(t: TestContext): Pki {
  const pki = new Pki(t, NUMBERS.map((n) => `m${n}=127.0.0.1`).join(' '));
  pki.run('add-client patroni --no-user');
  return pki;
}

function tlsFlags(folder: string): string[] {
  return [
    '--client-cert-auth',
    `--trusted-ca-file=${folder}/ca.crt`,
    `--cert-file=${folder}/server.crt`,
    `--key-file=${folder}/server.key`,
    '--peer-client-cert-auth',
    `--peer-trusted-ca-file=${folder}/peer-ca.crt`,
    `--peer-cert-file=${folder}/peer.crt`,
    `--peer-key-file=${folder}/peer.key`,
  ];
}
