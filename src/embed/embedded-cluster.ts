// Several members of one cluster in one program, for tests of what happens when one of them fails:
// what `startCluster` gives.

import { rethrow } from '../base/assert.js';
import { Client } from '../client/client.js';
import { createNodeHost } from '../host/node/node-host.js';
import { EmbeddedMember } from './embedded-member.js';
import type { ClusterOptions } from './etcd-options.js';
import type { EtcdCluster } from './running-etcd.js';

const FREE_PORT = '127.0.0.1:0';
/** Between two looks for a leader: an election takes ten times as long and more. */
const LOOK_MS = 10;

export class EmbeddedCluster implements EtcdCluster {
  readonly members: readonly EmbeddedMember[];
  readonly client: Client;
  private readonly clientHost = createNodeHost({ onFatal: rethrow });
  private isStopped = false;

  private constructor(members: readonly EmbeddedMember[]) {
    this.members = members;
    this.client = new Client({ endpoints: this.endpoints, host: this.clientHost });
  }

  /** Resolves when every member serves; if one does not, none is left. */
  static async start({ members: count = 3, signal, ...options }: ClusterOptions) {
    const hasTls = options.peerAutoTls === true || Boolean(options.peerCertFile);
    const members = Array.from({ length: count }, (_, position) => {
      return new EmbeddedMember({
        ...options,
        name: `member-${position + 1}`,
        listenPeerUrls: `${hasTls ? 'https' : 'http'}://${FREE_PORT}`,
      });
    });
    try {
      await Promise.all(members.map((member) => member.choosePorts()));
      const founders = new Map(members.flatMap((member) => [...member.told.itself()]));
      for (const member of members) member.told.found(founders);
      await Promise.all(members.map((member) => member.start(signal)));
    } catch (error) {
      await Promise.all(members.map((member) => member.kill()));
      throw error;
    }
    return new EmbeddedCluster(members);
  }

  get endpoints(): readonly string[] {
    return this.members.flatMap((member) => member.endpoints);
  }

  leader(): Promise<EmbeddedMember> {
    return new Promise((resolve, reject) => {
      const look = (): void => {
        const leader = this.members.find((member) => member.isLeader);
        if (leader !== undefined) resolve(leader);
        else if (this.isStopped) reject(new Error('the cluster has been stopped'));
        else this.clientHost.timers.after(LOOK_MS, look);
      };
      look();
    });
  }

  /** Nothing is to last, so nobody need hand over or finish. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.client.close();
    await Promise.all(this.members.map((member) => member.kill()));
  }

  unref(): this {
    this.clientHost.keepAlive(false);
    for (const member of this.members) member.unref();
    return this;
  }

  ref(): this {
    this.clientHost.keepAlive(true);
    for (const member of this.members) member.ref();
    return this;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
