// `npm start`: installs and builds if necessary, then runs the server. Arguments after `--` are its
// flags. On a terminal, a summary replaces the informational log lines.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './build/install.mjs';
import { makeReady } from './build/ready.mjs';
import { printSummary, wantsSummary } from './start-summary.mjs';

makeReady();
const args = process.argv.slice(2);
const cwd = process.env.INIT_CWD ?? process.cwd();
const server = spawn(
  process.execPath,
  ['--max-semi-space-size=16', join(ROOT, 'bin', 'etcd'), ...args],
  { cwd, stdio: ['inherit', 'inherit', wantsSummary(args) ? 'pipe' : 'inherit'] },
);
if (server.stderr !== null) printSummary(server.stderr, { args, cwd });

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2']) {
  process.on(signal, () => {
    // On Windows kill() is never graceful, and the console sends Ctrl-C to the server itself.
    if (process.platform !== 'win32') server.kill(signal);
  });
}
server.on('close', (code, signal) => {
  if (signal === null) process.exit(code ?? 1);
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
});
