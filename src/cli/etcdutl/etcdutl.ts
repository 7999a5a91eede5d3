// The program `etcdutl`: works on the files of members that do not run.
//
// It needs no server, and stops whoever uses a file that is in use. Source: etcd etcdutl/ctl.go.

import { runToExit, standardOutputs } from '../command/execution.js';
import { ExitCode, Failure } from '../command/failure.js';
import { COMPLETE, ROOT } from './commands.js';

/** Whatever is neither a failure nor the disk's is a fault of this program. */
async function failureOf(error: unknown): Promise<Failure> {
  if (error instanceof Failure) return error;
  const { fileWords } = await import('./database-file.js');
  const words = fileWords(error);
  if (words === undefined) throw error;
  return new Failure(ExitCode.error, words);
}

const outputs = standardOutputs();

runToExit({
  root: ROOT,
  complete: COMPLETE,
  outputs,
  callOf: (parts) => ({ ...parts, ...outputs }),
  failureOf,
  close: () => undefined,
});
