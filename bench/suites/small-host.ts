// `npm run bench -- small-host`: a member on a machine with little memory, or with busy cores.
// The memory rows need Go and a writable memory cgroup.

import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { Client } from '../../src/client/client.js';
import { limitedLauncher } from '../../test/harness/memory-limit.js';
import { measure, put } from '../load/benchmark-tool.js';
import { parseFlags } from '../load/command-line.js';
import { onServer, runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';

const LOGINS = 7;
const BUSY_PROGRAMS_PER_CORE = 4;

/** 60,000 puts of 1 KB. Mapped files are left out, because the kernel can evict them. */
function underLimit(mebibytes: number): Scene {
  const scene = onServer([], async (server) => {
    let peakKib = 0;
    const sampler = setInterval(() => {
      const status = readFileSync(`/proc/${server.pid}/status`, 'utf8');
      peakKib = Math.max(peakKib, Number(/RssAnon:\s+(\d+)/.exec(status)?.[1]));
    }, 50).unref();
    const workload = { command: put(1000), connections: 10, clients: 100, total: 60_000 };
    const figures = await measure(server, workload);
    clearInterval(sampler);
    return {
      [`limit-${mebibytes}MiB`]: { ...figures, 'peak anonymous memory, MiB': peakKib / 1024 },
    };
  });
  return async (kind, folder) => {
    mkdirSync(folder, { recursive: true });
    const cleanUps: (() => unknown)[] = [];
    const owner = { after: (cleanUp: () => unknown) => void cleanUps.push(cleanUp) };
    const [program, ...args] = kind.command;
    const limited = limitedLauncher(owner, program, { limitBytes: mebibytes * 2 ** 20, folder });
    if (limited === undefined) throw new Error('this scenario needs a writable memory cgroup');
    try {
      return await scene({ ...kind, command: [limited, ...args] }, folder);
    } finally {
      for (const cleanUp of cleanUps) await cleanUp();
    }
  };
}

/** Each user logs in once, so that no password is cached. */
const busyLogin = onServer([], async (server) => {
  await using client = new Client({ endpoints: server.clientUrl, timeoutMs: 60_000 });
  const { auth } = client.rpc;
  const names = Array.from({ length: LOGINS }, (_, at) => (at === 0 ? 'root' : `user${at}`));
  for (const name of names) await auth.userAdd({ name, password: name });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  const programs = Array.from({ length: BUSY_PROGRAMS_PER_CORE * availableParallelism() }, () =>
    spawn('sh', ['-c', 'while :; do :; done']),
  );
  try {
    const startMs = performance.now();
    for (const name of names) await auth.authenticate({ name, password: name });
    return { 'busy-login': { 'first login, ms': (performance.now() - startMs) / LOGINS } };
  } finally {
    for (const program of programs) program.kill();
  }
});

await runScenes(
  {
    scenes: {
      'limit-128MiB': underLimit(128),
      'limit-256MiB': underLimit(256),
      'busy-login': busyLogin,
    },
    marks: { 'first login, ms': { ratio: 2 } },
    isUnprobed: true,
  },
  parseFlags({ options: SCENE_OPTIONS }).values,
);
