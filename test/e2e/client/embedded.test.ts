// The embedded server as a program has it: only what `etcd-ts/embed` gives, in this process and in
// programs that are killed, or forget to stop it.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Etcd, type EtcdOptions, startEtcd } from '../../../src/embed/etcd.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { SmallDisk } from '../../harness/disks/small-disk.js';
import { openClient } from '../../harness/open-client.js';

const ETCDCTL = join(ROOT, 'bin', 'etcdctl');

async function started(t: TestContext, options: EtcdOptions = {}): Promise<Etcd> {
  const etcd = await startEtcd(options);
  t.after(() => etcd.stop());
  return etcd;
}

async function etcdctl(etcd: Etcd, ...args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(ETCDCTL, [
    '--endpoints',
    `${etcd.endpoints}`,
    ...args,
  ]);
  return stdout;
}

async function complaintOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
  } catch (error) {
    assert.ok(error instanceof Error);
    return error.message;
  }
  return 'nothing';
}

test('without a word it is in memory, for its program and for everybody else', async (t) => {
  const before = { files: readdirSync('.'), listeners: process.eventNames() };
  const etcd = await started(t);
  const watch = etcd.client.watch({ prefix: 'a' });
  await watch.begun;
  await etcd.client.kv.put('a', 'from the program');
  assert.equal(await etcdctl(etcd, 'get', 'a', '--print-value-only'), 'from the program\n');
  assert.equal(await etcdctl(etcd, 'put', 'ab', 'from outside'), 'OK\n');
  const seen: string[] = [];
  for await (const { events } of watch) {
    for (const { kv } of events) seen.push(kv.text);
    if (seen.length === 2) break;
  }
  assert.deepEqual(seen, ['from the program', 'from outside']);
  assert.equal(etcd.dataDir, undefined);
  assert.deepEqual({ files: readdirSync('.'), listeners: process.eventNames() }, before);
  await etcd.stop();
  await assert.rejects(etcdctl(etcd, 'get', 'a', '--command-timeout=200ms'), /deadline exceeded/);
  assert.equal(await etcd.ended, undefined);
});

/** Writes until its lines are not read any more; says what was acknowledged. */
const WRITER = `
  const { startEtcd } = require(${JSON.stringify(join(ROOT, 'dist', 'bin', 'embed.cjs'))});
  startEtcd({ dataDir: process.argv[1] }).then(({ client }) => {
    const write = async (name) => {
      for (let i = 0; ; i++) {
        await client.kv.put(name + i, 'x'.repeat(i % 3000));
        process.stdout.write(name + i + '\\n');
      }
    };
    for (let i = 0; i < 20; i++) write('writer-' + i + '-');
  });
`;

test('killed and started again in its program, under writes, it has lost nothing', async (t) => {
  const dataDir = join(temporaryFolder(t, 'restarted'), 'data');
  for (const options of [{}, { dataDir }]) {
    const etcd = await started(t, options);
    const endpoints = `${etcd.endpoints}`;
    const acknowledged: string[] = [];
    let isOver = false;
    const write = async (name: string): Promise<void> => {
      for (let i = 0; !isOver; i++) {
        const isStored = await etcd.client.kv.put(`${name}${i}`, 'x').then(
          () => true,
          () => false,
        );
        if (isStored) acknowledged.push(`${name}${i}`);
      }
    };
    const writers = Array.from({ length: 10 }, (_, i) => write(`writer-${i}-`));
    for (let life = 0; life < 3; life++) {
      const before = acknowledged.length;
      while (acknowledged.length < before + 50) await etcd.client.kv.get('a');
      if (life % 2 === 0) await etcd.kill();
      await etcd.restart();
    }
    isOver = true;
    await Promise.all(writers);
    const { kvs } = await etcd.client.kv.list({ prefix: 'writer-' }, { keysOnly: true });
    const stored = new Set(kvs.map(({ key }) => key));
    const lost = acknowledged.filter((key) => !stored.has(key));
    assert.deepEqual(lost, []);
    assert.equal(`${etcd.endpoints}`, endpoints);
  }
});

test('what is asked for at once happens one after the other', async (t) => {
  const etcd = await started(t);
  const changes = [etcd.stop(), etcd.restart(), etcd.kill(), etcd.restart(), etcd.restart()];
  await Promise.all(changes);
  await etcd.client.kv.put('a', 'b');
  await Promise.all([etcd.restart(), etcd.kill()]);
  assert.equal(await complaintOf(etcd.client.kv.get('a')), 'etcdserver: server stopped');
});

/** What many lives may add: code that was compiled meanwhile. */
const GROWTH_BYTES_MAX = 2_000_000;

test('many lives leave nothing behind, refused ones neither', async (t) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const folder = temporaryFolder(t, 'lives');
  const live = async (life: number): Promise<void> => {
    const options = life % 5 === 0 ? { dataDir: join(folder, `${life}`) } : {};
    const etcd = await startEtcd(options);
    await etcd.client.kv.put('a', 'b'.repeat(10_000));
    if (life % 2 === 0) await etcd.stop();
    else await etcd.kill();
    await assert.rejects(startEtcd({ electionTimeoutMs: 1 }), /election/);
    await assert.rejects(startEtcd({ signal: AbortSignal.abort() }), { name: 'AbortError' });
  };
  const look = async () => {
    // Handles are closed a turn after the one that asks for it, and what they held is free then.
    for (let turn = 0; turn < 5; turn++) {
      await new Promise(setImmediate);
      collect();
    }
    const { heapUsed, external } = process.memoryUsage();
    const open = readdirSync('/dev/fd').length;
    return { open, resources: process.getActiveResourcesInfo().sort(), bytes: heapUsed + external };
  };
  for (let life = 0; life < 10; life++) await live(life);
  const before = await look();
  for (let life = 10; life < 30; life++) await live(life);
  const { open, resources, bytes } = await look();
  assert.deepEqual({ open, resources }, { open: before.open, resources: before.resources });
  const grownBytes = bytes - before.bytes;
  assert.ok(grownBytes < GROWTH_BYTES_MAX, `grown by ${grownBytes} bytes`);
});

/** Ends with 0 by itself, or with 3 if something still keeps it alive. */
async function runsOut(program: string): Promise<boolean> {
  const text = `
    const { startEtcd } = require(${JSON.stringify(join(ROOT, 'dist', 'bin', 'embed.cjs'))});
    // A stall of the process counts as one tick, however long it is.
    let ticks = 0;
    const tick = () => ++ticks === 6 && process.exit(3);
    (async () => { ${program} })().then(() => setInterval(tick, 50).unref());
  `;
  const child = spawn(process.execPath, ['-e', text], { stdio: ['ignore', 'pipe', 'pipe'] });
  let said = '';
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', (bytes: Buffer) => {
      said += bytes.toString();
    });
  }
  const [code] = (await once(child, 'close')) as [number | null];
  assert.equal(said, '');
  assert.ok(code === 0 || code === 3);
  return code === 0;
}

test('what cannot be is refused in one line, with the names of the program', async (t) => {
  const taken = createServer().listen(0, '127.0.0.1');
  taken.unref();
  t.after(() => taken.close());
  await once(taken, 'listening');
  const { port } = taken.address() as { port: number };
  const url = `http://127.0.0.1:${port}`;
  const unset: { dataDir?: string } = {};
  const rows: readonly (readonly [object, string])[] = [
    [{ listenClientUrls: url }, `listen tcp 127.0.0.1:${port}: bind: address already in use`],
    [{ datadir: './data' }, 'unknown option "datadir"; did you mean dataDir?'],
    [
      { heartbeatInterval: 10 },
      'unknown option "heartbeatInterval"; did you mean heartbeatIntervalMs?',
    ],
    [{ logLevel: 'info' }, 'unknown option "logLevel"'],
    [{ log: 'stderr' }, 'log must be a function'],
    [{ dataDir: unset.dataDir }, 'dataDir must not be empty; omit it to start an in-memory member'],
    [{ walDir: '/tmp/wal' }, 'walDir requires dataDir'],
    [
      { heartbeatIntervalMs: 'soon' },
      'invalid value "soon" for option heartbeatIntervalMs: parse error',
    ],
    [{ heartbeatIntervalMs: 0 }, 'heartbeatIntervalMs must be >0 (set to 0ms)'],
    [
      { electionTimeoutMs: 200 },
      'electionTimeoutMs[200ms] should be at least as 5 times as heartbeatIntervalMs[100ms]',
    ],
    [
      { listenClientUrls: 'http://example.org:0' },
      'expected IP in URL for binding (http://example.org:0)',
    ],
    [
      { listenClientUrls: 'http://0.0.0.0:0' },
      'advertiseClientUrls is required when listenClientUrls is set explicitly',
    ],
    [{ dataDir: '/dev/null' }, 'failed to list data directory: /dev/null is not a directory'],
  ];
  for (const [options, words] of rows) assert.equal(await complaintOf(startEtcd(options)), words);
  // What is left open would keep a program from ending.
  assert.ok(!process.getActiveResourcesInfo().includes('TCPServerWrap'));
});

test('a start that others are missing for can be given up', async () => {
  const signal = AbortSignal.timeout(100);
  const initialCluster = 'default=http://127.0.0.1:1,other=http://127.0.0.1:2';
  const start = startEtcd({
    ...{ initialCluster, signal, listenPeerUrls: 'http://127.0.0.1:0' },
    initialAdvertisePeerUrls: 'http://127.0.0.1:1',
  });
  await assert.rejects(start, { name: 'TimeoutError' });
});

test('a member whose disk is full ends, and says why; its neighbour goes on', async (t) => {
  const disk = SmallDisk.mount(t, 150_000_000);
  if (disk === undefined) return;
  const neighbour = await started(t);
  const etcd = await started(t, { dataDir: join(disk.path, 'data') });
  const watch = etcd.client.watch('never written')[Symbol.asyncIterator]().next();
  const endOfWatch = assert.rejects(watch, (error: Error) => {
    return error.message === 'etcdserver: server stopped' && error.cause instanceof Error;
  });
  disk.fillBut(0);
  const write = async (): Promise<never> => {
    for (;;) await etcd.client.kv.put('a', 'x'.repeat(1_000_000));
  };
  const refusal = await write().catch((error: Error) => error);
  const reason = await etcd.ended;
  assert.match(reason?.message ?? '', /ENOSPC/);
  assert.equal(refusal.cause, reason);
  await endOfWatch;
  await etcd.stop();
  await neighbour.client.kv.put('a', 'b');
  disk.grow(300_000_000);
  await etcd.restart();
  await etcd.client.kv.put('a', 'there is room again');
});

test('its log is the program’s', async (t) => {
  const lines: string[] = [];
  const etcd = await started(t, { log: ({ level, message }) => lines.push(`${level} ${message}`) });
  assert.ok(lines.includes('info starting etcd server'));
  assert.match(await etcdctl(etcd, 'endpoint', 'health'), /is healthy/);
});

test('certificates of the machine serve a member in memory, too', async (t) => {
  const etcd = await started(t, { autoTls: true });
  assert.match(`${etcd.endpoints}`, /^https:/);
  const client = openClient(t, { endpoints: etcd.endpoints, tls: { skipVerification: true } });
  await etcd.client.kv.put('a', 'from the program');
  assert.equal((await client.kv.get('a'))?.text, 'from the program');
  assert.equal(
    await complaintOf(startEtcd({ certFile: '/no/cert', keyFile: '/no/key' })),
    'open /no/cert: no such file or directory',
  );
});

describe('with other programs, or waiting', { concurrency: true }, () => {
  test('what is stored in a directory is there for the next one', async (t) => {
    const dataDir = join(temporaryFolder(t, 'embedded'), 'data');
    const first = await startEtcd({ dataDir, name: 'first' });
    await first.client.kv.put('a', '1');
    assert.match(
      await complaintOf(startEtcd({ dataDir })),
      /^.*\/data\/member\/snap\/db is in use: another member has locked it$/,
    );
    await first.stop();
    const second = await started(t, { dataDir });
    assert.equal((await second.client.kv.get('a'))?.text, '1');
    assert.equal(second.dataDir, dataDir);
  });

  test('a program that is killed has lost nothing that was acknowledged', async (t) => {
    const dataDir = join(temporaryFolder(t, 'killed'), 'data');
    const program = spawn(process.execPath, ['-e', WRITER, dataDir], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const acknowledged: string[] = [];
    for await (const key of createInterface({ input: program.stdout })) {
      acknowledged.push(key);
      if (acknowledged.length === 1000) program.kill('SIGKILL');
    }
    const etcd = await started(t, { dataDir });
    const { kvs } = await etcd.client.kv.list({ prefix: 'writer-' }, { keysOnly: true });
    const stored = new Set(kvs.map(({ key }) => key));
    assert.deepEqual(
      acknowledged.filter((key) => !stored.has(key)),
      [],
    );
  });

  test('a server keeps its program alive, unless the program says otherwise', async () => {
    const use = `await etcd.client.kv.put('a', 'b'); await etcd.client.kv.get('a');
      await etcd.client.rpc.auth.userAdd({ name: 'ann', password: 'hashed on a worker' });`;
    const [asServer, unreferenced, stopped] = await Promise.all([
      runsOut(`const etcd = await startEtcd(); ${use}`),
      runsOut(`const etcd = (await startEtcd()).unref(); ${use}`),
      runsOut(`const etcd = await startEtcd(); ${use} await etcd.stop(); await etcd.stop();`),
    ]);
    assert.deepEqual(
      { asServer, unreferenced, stopped },
      { asServer: false, unreferenced: true, stopped: true },
    );
  });
});

test('a relative data directory stays where it was when the program changes its own', async (t) => {
  const folder = temporaryFolder(t, 'chdir');
  const program = `
    const { startEtcd } = require(${JSON.stringify(join(ROOT, 'dist/bin/embed.cjs'))});
    let onScrub;
    const log = ({ message }) => /scrubbed|WAL is damaged|scrub the WAL/.test(message) && onScrub?.(message);
    startEtcd({ dataDir: 'data', scrubIntervalMs: 100, log }).then(async (etcd) => {
      process.chdir('data');
      console.log(await Promise.race([new Promise((resolve) => (onScrub = resolve)), etcd.ended]));
      await etcd.stop();
    });`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program], {
    cwd: folder,
    timeout: 60_000,
  });
  assert.equal(stdout, 'scrubbed the database and the WAL\n');
});
