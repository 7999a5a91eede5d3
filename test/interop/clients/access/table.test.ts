// Runs every client library against every change of access, with one watcher and with two. A client
// with the permission receives every event, and a client without it reports an error.
// Each change has its own member, and all cells run concurrently.

import { type TestContext, test } from 'node:test';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { enterLoopbackNetwork } from '../../../harness/own-namespaces.js';
import { CHANGES } from './changes.js';
import { LIBRARIES, missingTools } from './libraries.js';
import { startRow } from './row.js';
import { WatcherProgram } from './watcher-program.js';

const skip = missingTools || enterLoopbackNetwork();
// Go etcd has no tenants.
const changes = CHANGES.filter(({ name }) => !(process.env.INTEROP_OURS && /tenant/.test(name)));
const options = { skip, concurrency: true };

test('watchers on a member', options, (t) => runTable(t));
test('watchers through the gRPC proxy', options, (t) => runTable(t, OUR_ETCD));

async function runTable(t: TestContext, proxyBinary?: string): Promise<void> {
  // Everything starts first, so that no start delays a step that has a deadline.
  const rows = await Promise.all(changes.map((change) => startRow(t, change, proxyBinary)));
  const programs = await Promise.all(
    LIBRARIES.map(async (library) => {
      const program = new WatcherProgram(t, library);
      for (const row of rows) await row.watch(library, program);
      return program;
    }),
  );
  await Promise.all(rows.map((row) => t.test(row.change.name, () => row.check())));
  for (const program of programs) program.assertRunning();
}
