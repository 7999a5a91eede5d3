// A Patroni cluster with its etcd cluster and a writing application: the operations and their checks.

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually } from '../../../harness/eventually.js';
import { DatabaseNode } from './database-node.js';
import { RowWriter } from './row-writer.js';
import { SecureCluster } from './secure-cluster.js';

export class Site {
  readonly etcd: SecureCluster;
  /** The primary comes first. */
  private readonly nodes: DatabaseNode[];
  private readonly writer: RowWriter;

  constructor(t: TestContext) {
    this.etcd = new SecureCluster(t);
    this.nodes = [new DatabaseNode(t, 1), new DatabaseNode(t, 2)];
    this.writer = new RowWriter(this.nodes);
  }

  async start(signal: AbortSignal): Promise<void> {
    await this.etcd.start();
    await this.etcd.etcdctl('role add patroni');
    await this.etcd.etcdctl('role grant-permission patroni readwrite /service/ --prefix');
    await this.addAndConfigureUser('patroni');
    for (const node of this.nodes) {
      node.start();
      await eventually(() => node.request('GET', '/read-only'));
    }
    await this.untilReplicating();
    await this.writer.start(signal);
  }

  /** Checks the rows afterwards. A failure includes Patroni's logs. */
  async step(name: string, action: () => Promise<void>): Promise<void> {
    try {
      await action();
      await this.writer.assertNoRowLost();
    } catch (error) {
      const logs = this.nodes.map((node) => `${node.name}:\n${node.log.slice(-4000)}`);
      assert.fail(`${name}: ${error.stack}\n${logs.join('\n')}`);
    }
    console.log(`after ${name}: all ${this.writer.committed.length} committed rows are stored`);
  }

  keepsPrimary(name: string, action: () => Promise<void>): Promise<void> {
    return this.step(name, async () => {
      const [primary] = this.nodes;
      const logStart = primary.log.length;
      const failureCount = this.writer.failures.length;
      await action();
      await this.untilNodesUseEtcd();
      await primary.request('GET', '/primary');
      assert.doesNotMatch(primary.log.slice(logStart), /demot/i);
      assert.deepEqual(this.writer.failures.slice(failureCount), []);
    });
  }

  /** Each node writes a setting, which the other must receive. Then the primary renews its lock. */
  async untilNodesUseEtcd(): Promise<void> {
    const [primary, replica] = this.nodes;
    for (const [from, to] of [
      [primary, replica],
      [replica, primary],
    ]) {
      const marker = `${from.name}-${Date.now()}`;
      await eventually(() => from.request('PATCH', '/config', { marker }));
      await eventually(async () => {
        assert.equal(JSON.parse(await to.request('GET', '/config')).marker, marker);
      });
    }
    await primary.untilLogged('the leader with the lock');
  }

  /** "Rotate the password" in docs/deploying/PATRONI.md. */
  async rotatePassword(): Promise<void> {
    await this.addAndConfigureUser('patroni-2');
    for (const node of this.nodes) {
      await Promise.all([
        node.untilLogged('Reloading PostgreSQL configuration'),
        node.request('POST', '/reload'),
      ]);
      await node.untilLogged('no action');
    }
    await this.etcd.etcdctl('user delete patroni');
  }

  async switchOver(): Promise<void> {
    const [primary, replica] = this.nodes;
    await primary.request('POST', '/switchover', { leader: primary.name, candidate: replica.name });
    this.nodes.reverse();
    await this.untilReplicating();
  }

  async failOver(): Promise<void> {
    const [primary, replica] = this.nodes;
    await this.untilReplicating();
    primary.kill9();
    await eventually(() => replica.request('GET', '/primary'));
  }

  private async untilReplicating(): Promise<void> {
    const [primary, replica] = this.nodes;
    await eventually(() => primary.request('GET', '/primary'));
    await eventually(() => replica.request('GET', '/synchronous'));
  }

  private async addAndConfigureUser(username: string): Promise<void> {
    const password = `password-of-${username}`;
    await this.etcd.etcdctl(`user add ${username}:${password}`);
    await this.etcd.etcdctl(`user grant-role ${username} patroni`);
    const certs = this.etcd.pki.path('clients/patroni');
    for (const node of this.nodes) {
      node.configure({
        hosts: this.etcd.members.map(({ clientUrl }) => new URL(clientUrl).host),
        protocol: 'https',
        cacert: `${certs}/ca.crt`,
        cert: `${certs}/client.crt`,
        key: `${certs}/client.key`,
        username,
        password,
      });
    }
  }
}
