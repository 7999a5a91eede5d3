// The programs `etcd gateway` and `etcd grpc-proxy`, which stand between clients and members. The
// launcher bin/etcd comes here if its first argument says so.
// Source: etcd server/etcdmain/main.go.

import { runToExit, standardOutputs } from '../command/execution.js';
import { ExitCode, Failure } from '../command/failure.js';
import { DiskError } from '../../host/host.js';
import { ROOT } from './commands.js';

const outputs = standardOutputs();

runToExit({
  root: ROOT,
  outputs,
  callOf: (parts) => ({ ...parts, ...outputs }),
  /** Whatever else is thrown is a fault of this program. */
  failureOf: async (error) => {
    if (error instanceof Failure) return error;
    if (error instanceof DiskError) return new Failure(ExitCode.error, error.message);
    throw error;
  },
  close: () => undefined,
});
