// The real `etcdctl watch` prints the same whichever server it watches. A scene starts it on both,
// writes the same keys to both, and compares what was printed once the last event is there.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import type { MemberProcess } from '../../../harness/member-process.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, goEtcdctl, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { eventually } from '../../../harness/eventually.js';

interface Scene {
  /** `$next` is the next revision: what is written afterwards is seen, however late it watches. */
  readonly watch: string;
  readonly input?: string;
  /** Commands of etcdctl while it watches. */
  readonly writes?: readonly string[];
  /** Each value is printed before the next is written: watches are not ordered among themselves. */
  readonly oneByOne?: boolean;
  /** What it has printed when the last event is there. */
  readonly until: RegExp;
  /** Then it is told to ask how far the server is. */
  readonly asksProgress?: boolean;
}

const HISTORY = ['put a/1 one', 'put a/2 two', 'put a/1 three', 'del a/2', 'put a/last end'];
const WRITES = ['put a/3 x', 'put a/3 y', 'del a/3', 'put a/last end'];
const END = /a\/last\nend\n/;

const SCENES: readonly Scene[] = [
  { watch: 'watch a/ --prefix --rev=2', until: END },
  { watch: 'watch a/ b --rev=3 --prev-kv', until: END },
  { watch: 'watch a/1 --rev=2 -w json', until: /"mod_revision":4.*\n/ },
  { watch: 'watch a/ --prefix --rev=2 -w fields', until: /"Key" : "a\/last"[^]*"Lease" : 0+\n/ },
  { watch: 'watch a/1 --rev=2 -- echo event', until: /(event\n[^]*){2}/ },
  { watch: 'watch a/3 --rev=$next', writes: WRITES.slice(0, 3), until: /DELETE\na\/3\n\n/ },
  { watch: 'watch a/ --prefix --rev=$next', writes: WRITES, until: END },
  {
    watch: 'watch a/ --prefix --prev-kv --rev=$next',
    writes: WRITES,
    until: /(a\/last\nend\n){2}/,
  },
  { watch: "watch '' --prefix --rev=$next", writes: ['put c/last end'], until: /c\/last\nend\n/ },
  { watch: 'watch a/ --prefix --progress-notify', until: /progress notify: \d+\n/ },
  {
    watch: 'watch -i',
    input: 'watch a/3 --rev=$next\nwatch --prefix b --rev=$next\n',
    writes: ['put a/3 again', 'put b/last end'],
    oneByOne: true,
    until: /b\/last\nend/,
    asksProgress: true,
  },
  { watch: 'watch b a', until: /canceled by the server/ },
  { watch: 'watch a/3 --rev=$next', writes: ['compaction 5', 'put a/3 z'], until: /a\/3\nz\n/ },
  { watch: 'watch a/1 --rev=2', until: /canceled by the server/ },
  { watch: 'watch a/ --prefix --rev=5 --prev-kv', until: /a\/3\nz\n/ },
];

/** Short, so that a scene can see one. */
const FLAGS = ['--watch-progress-notify-interval', '300ms'];

function etcdctl(member: MemberProcess, line: string): string {
  return goEtcdctl(member, ...line.split(' '));
}

function nextRevision(member: MemberProcess): number {
  const { header } = JSON.parse(etcdctl(member, 'get nothing -w json'));
  return header.revision + 1;
}

/** Ids and terms are each member's own; client logs tell times. */
function normalized(text: string): string {
  return text
    .replace(/"(cluster_id|member_id|raft_term)":\d+/g, '"$1"')
    .replace(/"(ClusterID|MemberID|RaftTerm)" : \d+/g, '"$1"')
    .replace(/^\{"level".*\n/gm, '');
}

class Watching {
  output = '';
  private readonly child: ChildProcess;
  private readonly closed: Promise<void>;

  constructor(member: MemberProcess, scene: Scene) {
    const next = String(nextRevision(member));
    const line = scene.watch.replace('$next', next);
    const words = line.split(' ').map((word) => (word === "''" ? '' : word));
    const args = ['--endpoints', member.clientUrl, ...words];
    this.child = spawn(GO_ETCDCTL, args, { env: { PATH: process.env.PATH } });
    const take = (text: Buffer): void => {
      this.output += text.toString('utf8');
    };
    this.child.stdout?.on('data', take);
    this.child.stderr?.on('data', take);
    this.closed = new Promise((resolve) => this.child.on('close', () => resolve()));
    this.input((scene.input ?? '').replaceAll('$next', next));
  }

  input(text: string): void {
    this.child.stdin?.write(text);
  }

  async until(pattern: RegExp): Promise<void> {
    await eventually(() => assert.match(this.output, pattern), 20);
  }

  async end(): Promise<string> {
    this.child.kill();
    await this.closed;
    return normalized(this.output);
  }
}

async function play(member: MemberProcess, scene: Scene): Promise<string> {
  const watching = new Watching(member, scene);
  try {
    for (const write of scene.writes ?? []) {
      etcdctl(member, write);
      if (scene.oneByOne === true) await watching.until(new RegExp(write.split(' ').at(-1) ?? ''));
    }
    await watching.until(scene.until);
    if (scene.asksProgress === true) {
      watching.input('progress\n');
      await watching.until(/(progress notify: \d+\n){2}/);
    }
  } catch (error) {
    await watching.end();
    throw error;
  }
  const output = await watching.end();
  // Another periodic notification can arrive before the signal does.
  const isPeriodic = scene.watch.includes('--progress-notify');
  return isPeriodic ? output.replace(/(progress notify: \d+\n)\1+/, '$1') : output;
}

test('etcdctl watch prints the same against both servers', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'etcdctl-watch');
  const start = async (binary: string, name: string): Promise<MemberProcess> => {
    const member = await startServer(t, { binary, dataDir: join(folder, name), flags: FLAGS });
    for (const line of HISTORY) etcdctl(member, line);
    return member;
  };
  const theirs = await start(GO_ETCD, 'theirs');
  const ours = await start(OUR_ETCD, 'ours');
  for (const scene of SCENES) {
    const expected = await play(theirs, scene);
    assert.equal(await play(ours, scene), expected, scene.watch);
  }
  console.log(`played ${SCENES.length} of ${SCENES.length} scenes`);
});
