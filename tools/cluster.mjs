// `npm run cluster`: three local members, for trying things out. Their data and logs are stored in
// ./cluster.etcd, and the next run continues with them. Ctrl-C stops all members.
import { spawn } from 'node:child_process';
import { createWriteStream, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from './build/install.mjs';
import { makeReady } from './build/ready.mjs';

const USAGE = `Usage: npm run cluster -- [--ports=PORT,...] [FLAG...]

Starts a local cluster, with its data and logs in ./cluster.etcd. Ctrl-C stops it.

  --ports=PORT,...  One client port for each member; the next port is its peer port.
                    The default is 2379,22379,32379.
  FLAG              A flag for every member. "npm start -- --help" lists them.`;
if (process.argv.some((argument) => /^--?(h|help)$/.test(argument))) {
  console.log(USAGE);
  process.exit(0);
}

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

const folder = join(cwd, 'cluster.etcd');
const leaderFile = join(folder, 'leader.pid');
mkdirSync(folder, { recursive: true });
/** A member that fails prints this many of its last log lines. */
const LAST_LINES = 3;

let leader;
function setLeader(member) {
  leader = member;
  try {
    if (member === undefined) rmSync(leaderFile, { force: true });
    else writeFileSync(leaderFile, `${member.process.pid}\n`);
  } catch (error) {
    // An exit would leave the detached members running.
    console.log(`cannot update leader.pid: ${error.message}`);
  }
  if (member !== undefined && waiting <= 0) console.log(`${member.name} | is the leader`);
}

let waiting = members.length;
function oneIsReady() {
  waiting -= 1;
  if (waiting > 0) return;
  const lines = members.map(
    ({ name, port, process: { pid } }) =>
      `  ${name}       127.0.0.1:${port}, process ${pid}${name === leader?.name ? ', leader' : ''}`,
  );
  console.log(`The cluster is ready. Press Ctrl-C to stop it.
${lines.join('\n')}
  Console  http://127.0.0.1:${ports[0]}/console/
  Logs     ${join(folder, 'm*.log')}
  Try      bin/etcdctl --endpoints=${endpoints} endpoint status -w table`);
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
  const log = createWriteStream(join(folder, `${name}.log`), { flags: 'a' });
  log.on('error', (error) => console.log(`${name} | cannot write its log: ${error.message}`));
  let lastLines = [];
  for (const output of [member.process.stdout, member.process.stderr]) {
    createInterface({ input: output }).on('line', (line) => {
      log.write(`${line}\n`);
      lastLines = [...lastLines, line].slice(-LAST_LINES);
      if (line.includes(' became leader at term ')) setLeader(member);
      if (line.includes('ready to serve client requests')) oneIsReady();
    });
  }
  return new Promise((resolve) => {
    member.process.on('close', (code, signal) => {
      if (leader === member) setLeader(undefined);
      for (const line of code ? lastLines : []) console.log(`${name} | ${line}`);
      console.log(`${name} | ended: ${signal ?? `exit code ${code}`}`);
      log.end(() => resolve(code ?? 0));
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
