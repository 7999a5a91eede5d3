// `npm run bench -- main --peer PATH_OF_ETCD`: sustained reads and writes of one member. Other flags
// are in scene-bench.ts.
//
//   --seconds N     measured seconds of each row; 4
//   --rounds N      3
//   --tls           the small requests use TLS 1.3, with a P-256 key

import { join } from 'node:path';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { fillRows, GROWN_KEYS, grow, LOAD_ROWS, pause, runLoad } from '../load/rows.js';
import { onServer, runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import { ServerProcess } from '../load/server-process.js';

const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    seconds: { type: 'string', default: '4' },
    rounds: { type: 'string', default: '3' },
    tls: { type: 'boolean', default: false },
  },
});
const folder = dataFolder(values.dir);
/** Both servers stay up between rows: an idle one uses a hundredth of a core. */
const servers = new Map<string, ServerProcess>();

function sceneOf(row: string): Scene {
  return async (kind) => {
    let server = servers.get(kind.name);
    if (server === undefined) {
      server = new ServerProcess(kind, join(folder, kind.name), { isSecure: values.tls });
      servers.set(kind.name, server);
      await server.timedStart();
      await fillRows(server);
    }
    return { [row]: await runLoad(server, row, 1000 * Number(values.seconds)) };
  };
}

const manyKeys = onServer([], async (server) => {
  await pause(5000);
  const emptyBytes = server.residentBytes();
  const grown = await grow(server);
  await pause(60_000);
  const memory = { 'per key, B': (server.residentBytes() - emptyBytes) / GROWN_KEYS };
  await server.stop();
  return { grow: grown, memory, restart: { 'start, ms': await server.timedStart() } };
});

const rows = Object.keys(LOAD_ROWS);
try {
  await runScenes(
    {
      scenes: { ...Object.fromEntries(rows.map((row) => [row, sceneOf(row)])), grow: manyKeys },
      marks: {
        'put-100x10: ops/s': { ratioMin: 2 },
        'put-100x10: CPU per request, µs': { ratio: 0.5 },
        'put-1: p50, ms': { ratio: 1 },
        'range-100x10: ops/s': { ratioMin: 3 },
        'range-100x10: CPU per request, µs': { ratio: 0.5 },
        'prefix-limit-1: CPU per request, µs': { ratio: 0.2 },
        'per key, B': { ratio: 0.7 },
        'start, ms': { ratio: 0.7 },
        'max event-loop delay, ms': { ours: 50 },
      },
      rounds: Number(values.rounds),
      once: ['grow'],
    },
    values,
  );
} finally {
  for (const server of servers.values()) await server.kill9();
}
