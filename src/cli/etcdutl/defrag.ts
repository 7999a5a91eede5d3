// `defrag`: gives free pages back to the file system, of a member that does not run.

import { defragment } from '../../server/maintenance/defragment.js';
import { dataDirPaths } from '../../storage/datadir.js';
import { ExitCode, Failure } from '../command/failure.js';
import { Progress } from '../command/progress.js';
import type { Call } from './call.js';
import {
  assertExists,
  fileWords,
  loggerOf,
  newMemberHost,
  openForWriting,
} from './database-file.js';

export async function defrag(call: Call): Promise<void> {
  const dataDir = call.flags.text('data-dir');
  const complaint = await defragmented(call, dataDir).catch((error: unknown) => {
    const words = error instanceof Failure ? error.message : fileWords(error);
    if (words === undefined) throw error;
    return words;
  });
  if (complaint === undefined) return;
  const message = `Failed to defragment etcd data[${dataDir}] (${complaint})`;
  throw new Failure(ExitCode.error, message);
}

async function defragmented(call: Call, dataDir: string): Promise<string | undefined> {
  const host = newMemberHost(dataDir);
  const { dbPath } = dataDirPaths({ dataDir, walDir: '' });
  assertExists(host, dbPath);
  const backend = await openForWriting(call, host, dbPath);
  const ports = { host, log: loggerOf(call), dbPath };
  const progress = new Progress(`defragmenting ${dbPath}`);
  progress.tick();
  const complaint = await new Promise<string | undefined>((tell) =>
    defragment(ports, backend, tell),
  );
  progress.end();
  await new Promise<void>((done) => backend.close(done));
  return complaint;
}
