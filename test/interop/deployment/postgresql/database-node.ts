// One Patroni process with its PostgreSQL server, in namespaces that stand for its machine.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { until } from '../../../harness/eventually.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { findPythonPackages } from '../../clients/python-packages.js';

const DEBIAN_FOLDER = '/usr/lib/postgresql';

export const PATRONI_PACKAGES = findPythonPackages('patroni');
export const POSTGRESQL_BIN = (existsSync(DEBIAN_FOLDER) ? readdirSync(DEBIAN_FOLDER) : [])
  .map((version) => join(DEBIAN_FOLDER, version, 'bin'))
  .find((folder) => existsSync(join(folder, 'postgres')));

/** PostgreSQL refuses to run as root. With a PID namespace, one signal kills the whole node. */
const UNSHARE = '--map-user=nobody --ipc --pid --fork --mount-proc --kill-child'.split(' ');

/** Only synchronous replication keeps every row through a failover. */
const CLUSTER_SETTINGS = { ttl: 45, loop_wait: 1, retry_timeout: 20, synchronous_mode: true };

export class DatabaseNode {
  readonly name: string;
  readonly address: string;
  log = '';
  private readonly apiAddress: string;
  private readonly folder: string;
  private readonly configPath: string;
  private child: ChildProcess | undefined;

  constructor(t: TestContext, number: number) {
    this.name = `pg${number}`;
    this.address = `127.0.0.1:${5430 + number}`;
    this.apiAddress = `127.0.0.1:${8000 + number}`;
    this.folder = temporaryFolder(t, this.name);
    this.configPath = join(this.folder, 'patroni.yml');
    t.after(() => this.kill9());
  }

  /** Writes the configuration file, with this `etcd3` section. */
  configure(etcd3: Record<string, unknown>): void {
    const config = {
      scope: 'db',
      name: this.name,
      etcd3,
      restapi: { listen: this.apiAddress, connect_address: this.apiAddress },
      watchdog: { mode: 'off' },
      bootstrap: { dcs: CLUSTER_SETTINGS, initdb: ['no-sync', { auth: 'trust' }] },
      postgresql: {
        listen: this.address,
        connect_address: this.address,
        bin_dir: POSTGRESQL_BIN,
        data_dir: join(this.folder, 'data'),
        pgpass: join(this.folder, 'pgpass'),
        authentication: {
          superuser: { username: 'postgres' },
          replication: { username: 'replica' },
        },
        basebackup: { checkpoint: 'fast' },
        // A killed server leaves nothing outside its folder.
        parameters: { unix_socket_directories: '', dynamic_shared_memory_type: 'mmap' },
      },
    };
    writeFileSync(this.configPath, JSON.stringify(config));
  }

  start(): void {
    this.child = spawn('unshare', [...UNSHARE, 'python3', '-m', 'patroni', this.configPath], {
      cwd: this.folder,
      env: { PATH: process.env.PATH, PYTHONPATH: PATRONI_PACKAGES },
    });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream.on('data', (chunk) => {
        this.log += chunk;
      });
    }
  }

  kill9(): void {
    this.child?.kill('SIGKILL');
  }

  /** Waits for a new log line with this text. */
  untilLogged(text: string): Promise<void> {
    const start = this.log.length;
    return until(() => this.log.includes(text, start));
  }

  /** Calls Patroni's REST API, which must report success. */
  async request(method: string, path: string, body?: object): Promise<string> {
    const url = `http://${this.apiAddress}${path}`;
    const response = await fetch(url, { method, body: JSON.stringify(body) });
    const text = await response.text();
    assert.ok(response.ok, `${method} ${path} on ${this.name}: ${response.status} ${text}`);
    return text;
  }
}
