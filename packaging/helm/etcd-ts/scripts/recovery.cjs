#!/usr/bin/env node
// The `recovery` command of the init container that recovery.id adds. See docs/deploying/HELM.md.
//
// The value only keeps members from starting, until their volume has a marker with that ID. Data
// changes only during an operator's `start` or `join`, which is not stored, so nothing can repeat it.

const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const { createServer } = require('node:http');
const { setTimeout: pause } = require('node:timers/promises');
const { parseArgs } = require('node:util');

const { env } = process;
const VOLUME = '/var/lib/etcd';
const DATA = `${VOLUME}/data`;
const OLD_DATA = `${VOLUME}/before-recovery-${env.RECOVERY_ID}`;
const MARKER = `${VOLUME}/recovery-${env.RECOVERY_ID}.done`;
const STAGING = `${VOLUME}/recovery.tmp`;
const PID_FILE = '/tmp/recovery.pid';
const KEY_FILE = '/etc/etcd/backup-key/key';
const WAITING = 'this pod waits for a recovery\n';
const POLL_MS = 1000;
const REQUEST_TIMEOUT_MS = 3000;
const EXIT_DATA_LOST = 2;
/** etcdutl's numbered steps for starting the members, which the chart carries out. */
const MANUAL_STEPS = /^1\. .*?\n\n/ms;
const OPTIONS = {
  'accept-loss': { type: 'boolean' },
  'allow-auth-off': { type: 'boolean' },
  'skip-checks': { type: 'boolean' },
  timeline: { type: 'string' },
  help: { type: 'boolean' },
};
const USAGE = `kubectl exec -n ${env.NAMESPACE} ${env.POD_NAME} -c recovery -- recovery COMMAND
  inspect [SOURCE...]  prints the position and the damage of each source
  start [SOURCE...]    starts the new cluster in this pod; run it in one voter
  join                 moves this pod's data aside, and joins the new cluster
The default sources are this pod's data and backup.url. docs/deploying/HELM.md has the steps and flags.`;

async function main() {
  const { values: options, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const [name, ...sources] = positionals;
  if (options.help) return console.log(USAGE);
  // For start.sh and restore.sh. A DNS lookup may still be open.
  if (name === 'cluster-ready') process.exit((await isClusterReady()) ? 0 : 1);
  if (!env.RECOVERY_ID) throw new Error(`set the chart's recovery.id, and then run ${USAGE}`);
  if (name === 'wait') return wait();
  if (name === 'inspect') return runRecover(sources, options, []);
  if (name === 'start') return start(sources, options);
  if (name === 'join' && sources.length === 0) return join(options);
  throw new Error(`usage: ${USAGE}`);
}

/** The container's command. The member starts when it exits. */
async function wait() {
  if (fs.existsSync(MARKER)) return console.log(`recovery ${env.RECOVERY_ID} is already done here`);
  // On the peer port, because every network policy lets the members reach it.
  const server = createServer((_request, response) => {
    response.writeHead(503).end(isBusy() || fs.existsSync(MARKER) ? '' : WAITING);
  });
  await new Promise((resolve) => server.listen(new URL(env.PEER_URL).port, resolve));
  fs.rmSync(PID_FILE, { force: true });
  const state = ownData() ? 'has data' : 'is empty, so this pod joins once a voter is ready';
  console.log(`waiting for recovery ${env.RECOVERY_ID}; the volume ${state}\n${USAGE}`);
  // An earlier exit would kill the operator's command.
  while (!fs.existsSync(MARKER) || isBusy()) {
    await pause(POLL_MS);
    if (!ownData() && (await isClusterReady()) && !isBusy()) markDone();
  }
  process.exit(0);
}

async function start(sources, options) {
  if (env.ROLE !== 'voter')
    throw new Error("a replica cannot start the cluster; copy its data to a voter's pod");
  if (sources.length === 0 && !ownData() && env.BACKUP_URL)
    throw new Error(
      `${env.POD_NAME} has no data, and another pod's can be newer than the backup. Run this in a voter ` +
        `that has data. To start from the backup alone, run "recovery start ${env.BACKUP_URL}".`,
    );
  // Before the check, so that two pods cannot both pass it.
  markBusy();
  if (!options['skip-checks']) await Promise.all(otherVoters().map(assertWaiting));
  // It can only have the output of an earlier attempt, which never served.
  fs.rmSync(STAGING, { recursive: true, force: true });
  runRecover(sources, options, [
    `--data-dir=${STAGING}`,
    `--name=${env.POD_NAME}`,
    `--initial-advertise-peer-urls=${env.PEER_URL}`,
  ]);
  moveDataAside();
  fs.renameSync(STAGING, DATA);
  markDone();
  console.log(`The chart now starts ${env.POD_NAME}, and pods with empty volumes join it.`);
  console.log('Run "recovery join" in each other pod that has data.');
}

async function join(options) {
  markBusy();
  if (!options['skip-checks'] && !(await isClusterReady()))
    throw new Error('no voter is ready; run "recovery start" in one, and wait until it serves');
  moveDataAside();
  markDone();
  console.log(`${env.POD_NAME} now joins the new cluster.`);
}

function runRecover(named, options, target) {
  const sources = named.length > 0 ? named : [ownData(), env.BACKUP_URL].filter(Boolean);
  if (sources.length === 0)
    throw new Error(`${env.POD_NAME} has no data and no backup; use another pod, or name a source`);
  const args = ['recover', ...sources, ...target];
  if (fs.existsSync(KEY_FILE)) args.push(`--backup-key-file=${KEY_FILE}`);
  if (options.timeline) args.push(`--timeline=${options.timeline}`);
  if (options['allow-auth-off']) args.push('--allow-auth-off');
  const settings = { stdio: ['ignore', 'pipe', 'inherit'], encoding: 'utf8', maxBuffer: Infinity };
  const { status, signal, error, stdout } = spawnSync('etcdutl', args, settings);
  process.stdout.write((stdout ?? '').replace(MANUAL_STEPS, '').replace(/ To write a new .*/, ''));
  if (status === 0 || (status === EXIT_DATA_LOST && options['accept-loss'])) return;
  if (status === EXIT_DATA_LOST)
    throw new Error(
      'the source has lost data; name another, or run "recovery start" with --accept-loss',
    );
  const cause = error?.message ?? signal ?? `exit status ${status}`;
  throw new Error(`etcdutl recover failed (${cause}); the data of ${env.POD_NAME} is unchanged`);
}

/** The directory with this pod's data, if any. An interrupted command may have moved it already. */
function ownData() {
  const hasFiles = (path) => fs.existsSync(path) && fs.readdirSync(path).length > 0;
  return [DATA, OLD_DATA].find(
    (path) => hasFiles(`${path}/member/snap`) || hasFiles(`${path}/member/wal`),
  );
}

function moveDataAside() {
  // start.sh leaves this on an empty volume, but recovered data keeps its own authentication.
  fs.rmSync(`${VOLUME}/auth-pending`, { force: true });
  if (!fs.existsSync(DATA)) return;
  const target = fs.existsSync(OLD_DATA) ? `${OLD_DATA}-${Date.now()}` : OLD_DATA;
  fs.renameSync(DATA, target);
  console.log(`The old data directory is now ${target}.`);
}

/** The marker must not reach the disk before the renames. */
function markDone() {
  const folder = fs.openSync(VOLUME);
  fs.fsyncSync(folder);
  fs.writeFileSync(MARKER, '', { flush: true });
  fs.fsyncSync(folder);
  fs.closeSync(folder);
}

function markBusy() {
  if (isBusy()) throw new Error(`another recovery command is running in ${env.POD_NAME}`);
  if (fs.existsSync(MARKER)) throw new Error(`recovery ${env.RECOVERY_ID} is already done here`);
  fs.writeFileSync(PID_FILE, String(process.pid));
}

function isBusy() {
  return fs.existsSync(PID_FILE) && fs.existsSync(`/proc/${fs.readFileSync(PID_FILE)}/cwd`);
}

function otherVoters() {
  const hosts = env.JOIN_ENDPOINTS.split(',').map((url) => new URL(url).hostname);
  return hosts.filter((host) => host !== new URL(env.CLIENT_URL).hostname);
}

/** A closed port belongs to a pod whose member is starting or keeps exiting. */
async function assertWaiting(host) {
  const { text, failure } = await get(`http://${host}:${new URL(env.PEER_URL).port}/`);
  if (text === WAITING) return;
  if (/^(TimeoutError|ETIMEDOUT|ENOTFOUND|EAI_AGAIN|E\w+UNREACH)$/.test(failure))
    return console.error(`${host} is unreachable (${failure}); make sure that its member is down`);
  throw new Error(
    `${host} is not waiting for the recovery, so this could start a second cluster. ` +
      'If you ran "recovery start" there, run "recovery join" here. Otherwise, delete that pod. ' +
      'Each incident needs a new recovery.id. --skip-checks overrides this.',
  );
}

async function isClusterReady() {
  const requests = otherVoters().map((host) => get(`http://${host}:${env.METRICS_PORT}/readyz`));
  return (await Promise.all(requests)).some(({ ok }) => ok);
}

async function get(url) {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    return { ok: response.ok, text: await response.text() };
  } catch (error) {
    return { failure: error.cause?.code ?? error.name };
  }
}

main().catch((error) => {
  console.error(`recovery: ${error.message}`);
  // A server or a DNS lookup may still be open.
  process.stdout.write('', () => process.exit(1));
});
