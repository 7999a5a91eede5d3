// `npm run cluster`: three members on this machine, to try things out. Their logs come with their
// names in front, their data lies in ./cluster.etcd, Ctrl-C ends them all; the next run goes on with
// the same data. `--ports=2379,22379,32379` are the client ports (the peer port is the next one), as
// many as there shall be members; all other arguments are flags for each of them.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from './install.mjs';
import { makeReady } from './ready.mjs';

makeReady();
const isPorts = (argument) => argument.startsWith('--ports=');
const ports = (process.argv.find(isPorts)?.slice(8) ?? '2379,22379,32379').split(',').map(Number);
const flags = process.argv.slice(2).filter((argument) => !isPorts(argument));
const cwd = process.env.INIT_CWD ?? process.cwd();
const members = ports.map((port, at) => ({ name: `m${at + 1}`, port, peerPort: port + 1 }));
const initialCluster = members
  .map(({ name, peerPort }) => `${name}=http://127.0.0.1:${peerPort}`)
  .join();
const endpoints = ports.map((port) => `127.0.0.1:${port}`).join();

let waiting = members.length;
function oneIsReady() {
  waiting -= 1;
  if (waiting > 0) return;
  const lines = members.map(
    ({ name, port, peerPort, process: { pid } }) =>
      `${name}: clients on 127.0.0.1:${port}, peers on ${peerPort}, process ${pid}`,
  );
  const first = `bin/etcdctl --endpoints=${endpoints} endpoint status -w table`;
  console.log(
    `\nThe cluster is ready. Press Ctrl-C to stop it.\n${lines.join('\n')}\nTry: ${first}\n`,
  );
}

function start(member) {
  const { name, port, peerPort } = member;
  const clientUrl = `http://127.0.0.1:${port}`;
  const peerUrl = `http://127.0.0.1:${peerPort}`;
  const own = [
    `--name=${name}`,
    `--data-dir=${join('cluster.etcd', name)}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${initialCluster}`,
  ];
  const program = ['--max-semi-space-size=16', join(ROOT, 'bin', 'etcd'), ...own, ...flags];
  // A terminal's Ctrl-C goes to a whole group: in their own ones they end only when we say so.
  const options = { cwd, stdio: ['ignore', 'pipe', 'pipe'], detached: true, windowsHide: true };
  member.process = spawn(process.execPath, program, options);
  for (const output of [member.process.stdout, member.process.stderr]) {
    createInterface({ input: output }).on('line', (line) => {
      console.log(`${name} | ${line}`);
      if (line.includes('"ready to serve client requests"')) oneIsReady();
    });
  }
  return new Promise((resolve) => {
    member.process.on('close', (code, signal) => {
      console.log(`${name} | ended: ${signal ?? `exit code ${code}`}`);
      resolve(code ?? 0);
    });
  });
}

const ends = members.map(start);
/** One Ctrl-C arrives twice: from the terminal, and forwarded by npm. */
const DUPLICATE_SIGNAL_MS = 1000;
let firstSignalMs;
async function end() {
  if (firstSignalMs !== undefined) {
    if (performance.now() - firstSignalMs < DUPLICATE_SIGNAL_MS) return;
    for (const member of members) member.process.kill('SIGKILL');
    return;
  }
  firstSignalMs = performance.now();
  // One after the other, so that each can hand its leadership on.
  for (const [at, member] of members.entries()) {
    member.process.kill('SIGTERM');
    await ends[at];
  }
}
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, end);
// Without a listener, Node opens its debugger port.
process.on('SIGUSR1', () => undefined);
// A closed pipe or terminal must not leave the detached members running.
process.stdout.on('error', () => {
  if (firstSignalMs === undefined) void end();
});
const codes = await Promise.all(ends);
process.exit(Math.max(...codes));
