// The program `etcdctl`: the client on the command line.
// Source: etcd etcdctl/ctlv3/ctl.go.

import { runToExit, standardOutputs } from '../command/execution.js';
import { ExitCode, Failure } from '../command/failure.js';
import { ROOT } from './commands/commands.js';
import { COMPLETE } from './commands/tools/commands-tools.js';
import { Input } from './input.js';
import { Invocation } from './invocation.js';

/** Whatever is neither a failure nor an answer of the cluster is a fault of this program. */
async function failureOf(error: unknown, call: Invocation): Promise<Failure> {
  if (error instanceof Failure) return error;
  const { EtcdError } = await import('../../client/client.js');
  if (!(error instanceof EtcdError)) throw error;
  const { explain } = await import('./explain.js');
  const isLogin = error.reason === 'authFailed' || error.reason === 'noPasswordUser';
  const exitCode = isLogin ? ExitCode.badConnection : ExitCode.error;
  return new Failure(exitCode, explain(error, call));
}

const outputs = standardOutputs();
const input = new Input(() => process.stdin);

runToExit({
  root: ROOT,
  complete: COMPLETE,
  outputs,
  callOf: (parts) => new Invocation(parts, { ...outputs, input, environment: process.env }),
  failureOf: async (error, call) => {
    const failure = await failureOf(error, call);
    await call.hints.report(failure.message);
    return failure;
  },
  // The process usually exits first, which saves 3 ms. With a slow reader of its output, it does not.
  close: (call) => void setImmediate(() => call.close()),
});
