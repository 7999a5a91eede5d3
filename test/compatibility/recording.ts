// A temporary directory in which the programs of a released checkout write the files to record.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clockShift } from '../harness/certs-command.js';
import { MemberProcess } from '../harness/member-process.js';
import { outputOf } from '../harness/program-output.js';
import { etcdctl, pack } from '../harness/stored-data.js';

export class Recording {
  folder = mkdtempSync(join(tmpdir(), 'release-'));
  members = [];

  /** `record` writes the files and returns what they store. Members still running are killed. */
  static async of(root, record) {
    const recording = new Recording(root);
    const kill = () => Promise.all(recording.members.map((member) => member.kill9()));
    try {
      const contents = await record(recording).finally(kill);
      return { json: `${JSON.stringify(contents, null, 2)}\n`, files: pack(recording.folder) };
    } finally {
      rmSync(recording.folder, { recursive: true });
    }
  }

  constructor(root) {
    this.root = root;
  }

  path(name) {
    return join(this.folder, name);
  }

  /** The member's `run` takes etcdctl command lines, and returns the output of the last. */
  start(name, ...flags) {
    return this.startWith({}, name, ...flags);
  }

  /** Runs the release's server from its modules, after `script` has run in the same process. */
  startAfter(script, name, ...flags) {
    return this.startWith(this.preloading(script), name, ...flags);
  }

  /** The member options of `startAfter`. */
  preloading(script) {
    const leadingArgs = [
      `--import=data:text/javascript,${encodeURIComponent(script)}`,
      join(this.root, 'dist/src/cli/etcd/etcd.js'),
    ];
    return { binary: process.execPath, leadingArgs };
  }

  async startWith(options, name, ...flags) {
    const member = this.create(options, name, ...flags);
    await member.start();
    return member;
  }

  /** A member that is not started yet. */
  create(options, name, ...flags) {
    const member = new MemberProcess({
      binary: join(this.root, 'bin', 'etcd'),
      dataDir: this.path(name),
      flags: ['--bcrypt-cost=4', ...flags],
      ...options,
    });
    this.members.push(member);
    const run = (...lines) => lines.map((line) => etcdctl(member, ...line.split(' '))).at(-1);
    return Object.assign(member, { root: this.root, run });
  }

  etcdutl(...args) {
    const options = { encoding: 'utf8', stdio: 'pipe' };
    return execFileSync(join(this.root, 'bin', 'etcdutl'), args, options);
  }

  /** Runs `etcdutl certs` a year in the past. With lifetimes of a century, no test depends on the date. */
  certs(...args) {
    const preload = `--import=data:text/javascript,${encodeURIComponent(clockShift(-365))}`;
    const command = [join(this.root, 'bin', 'etcdutl'), 'certs', ...args, '--dir=pki'];
    return outputOf(process.execPath, [preload, ...command], { cwd: this.folder });
  }
}
