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
/** Without --wal-dir, both commands refuse a directory that has lost its WAL. */
const MEMBER_FLAGS = [
  `--data-dir=${DATA}`,
  `--wal-dir=${DATA}/member/wal`,
  `--name=${env.POD_NAME}`,
];
const MARKER = `${VOLUME}/recovery-${env.RECOVERY_ID}.done`;
const PID_FILE = '/tmp/recovery.pid';
const KEY_FILE = '/etc/etcd/backup-key/key';
const WAITING = 'this pod waits for a recovery\n';
const POLL_MS = 1000;
const REQUEST_TIMEOUT_MS = 3000;
const EXIT_DATA_LOST = 2;
/** The commands' advice on the next steps, which the chart carries out. */
const MANUAL_STEPS = /^1\. .*\n(.+\n)*\n?|^Start the member .*\n| To write a new .*/gm;
const JOIN_CREDENTIALS = ['USER', 'PASSWORD', 'CACERT', 'CERT', 'KEY', 'CERTS_DIR'];
const OPTIONS = {
  'accept-loss': { type: 'boolean' },
  'allow-auth-off': { type: 'boolean' },
  'continue-backup': { type: 'boolean' },
  'skip-checks': { type: 'boolean' },
  revision: { type: 'string' },
  time: { type: 'string' },
  timeline: { type: 'string' },
  help: { type: 'boolean' },
};
const RECOVER_OPTIONS = ['allow-auth-off', 'continue-backup', 'revision', 'time', 'timeline'];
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
  if (name === 'inspect') return report(recover(sourcesOf(sources), options), options);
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
  // `member join` takes any reply to a TLS handshake for a running member.
  server.on('clientError', (_error, socket) => socket.destroy());
  await new Promise((resolve) => server.listen(new URL(env.PEER_URL).port, resolve));
  fs.rmSync(PID_FILE, { force: true });
  const state = hasData() ? 'has data' : 'is empty, so this pod joins once a voter is ready';
  console.log(`waiting for recovery ${env.RECOVERY_ID}; the volume ${state}\n${USAGE}`);
  // An earlier exit would kill the operator's command.
  while (!fs.existsSync(MARKER) || isBusy()) {
    await pause(POLL_MS);
    if (!hasData() && (await isClusterReady()) && !isBusy()) markDone();
  }
  process.exit(0);
}

async function start(named, options) {
  if (env.ROLE !== 'voter')
    throw new Error("a replica cannot start the cluster; copy its data to a voter's pod");
  if (named.length === 0 && !hasData() && env.BACKUP_URL)
    throw new Error(
      `${env.POD_NAME} has no data, and another pod's can be newer than the backup. Run this in a voter ` +
        `that has data. To start from the backup alone, run "recovery start ${shellWord(env.BACKUP_URL)}".`,
    );
  // Before the check, so that two pods cannot both pass it.
  markBusy();
  if (!options['skip-checks']) await Promise.all(otherVoters().map(hostOf).map(assertWaiting));
  const sources = sourcesOf(named);
  // etcdutl accepts loss only from a single directory, and reports it after the replacement.
  const isDirectory = sources.length === 1 && fs.existsSync(`${sources[0]}/.`);
  if (isDirectory && !options['accept-loss']) {
    const preview = recover(sources, options);
    if (preview.status === EXIT_DATA_LOST) report(preview, options);
  }
  const target = ['--in-place', ...MEMBER_FLAGS, `--initial-advertise-peer-urls=${env.PEER_URL}`];
  report(recover([...sources, ...target], options), options);
  markDone();
  console.log(`The chart now starts ${env.POD_NAME}, and pods with empty volumes join it.`);
  console.log('Run "recovery join" in each other pod that has data.');
}

async function join(options) {
  markBusy();
  const endpoints = options['skip-checks'] ? otherVoters() : await readyVoters();
  if (endpoints.length === 0)
    throw new Error('no voter is ready; run "recovery start" in one, and wait until it serves');
  const variables = { ETCDCTL_ENDPOINTS: endpoints.join() };
  for (const name of JOIN_CREDENTIALS) variables[`ETCDCTL_${name}`] = env[`ETCD_JOIN_${name}`];
  const args = ['member', 'join', ...MEMBER_FLAGS, `--peer-urls=${env.PEER_URL}`];
  const { output, failure } = run('etcdctl', args, variables);
  process.stdout.write(output);
  if (failure) throw new Error(failure);
  markDone();
  console.log(`The chart now starts ${env.POD_NAME}.`);
}

function sourcesOf(named) {
  const sources = named.length > 0 ? named : [hasData() && DATA, env.BACKUP_URL].filter(Boolean);
  if (sources.length > 0) return sources;
  throw new Error(`${env.POD_NAME} has no data and no backup; use another pod, or name a source`);
}

function recover(given, options) {
  const args = ['recover', ...given];
  if (fs.existsSync(KEY_FILE)) args.push(`--backup-key-file=${KEY_FILE}`);
  for (const name of RECOVER_OPTIONS)
    if (options[name] !== undefined) args.push(`--${name}=${options[name]}`);
  return run('etcdutl', args);
}

/** Prints a result of `recover`, and throws unless the member may start on it. */
function report({ status, output, failure }, options) {
  process.stdout.write(output);
  if (status !== EXIT_DATA_LOST && failure) throw new Error(failure);
  if (status === EXIT_DATA_LOST && !options['accept-loss'])
    throw new Error(
      'the source has lost data; name another, or run "recovery start" with --accept-loss',
    );
}

function run(program, args, variables = {}) {
  const { status, signal, error, stdout } = spawnSync(program, args, {
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
    maxBuffer: Infinity,
    env: { ...env, ...variables },
  });
  const cause = error?.message ?? signal ?? `exit status ${status}`;
  const failure = status !== 0 && `${program} failed (${cause}), so ${env.POD_NAME} keeps waiting`;
  return { status, failure, output: (stdout ?? '').replace(MANUAL_STEPS, '') };
}

/** The files of an interrupted command count too. */
function hasData() {
  const hasFiles = (path) => fs.existsSync(path) && fs.readdirSync(path).length > 0;
  return hasFiles(`${DATA}/member/snap`) || hasFiles(`${DATA}/member/wal`);
}

function markDone() {
  // start.sh leaves this on an empty volume, but recovered data keeps its own authentication.
  fs.rmSync(`${VOLUME}/auth-pending`, { force: true });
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

/** Their client URLs. */
function otherVoters() {
  return env.JOIN_ENDPOINTS.split(',').filter((url) => hostOf(url) !== hostOf(env.CLIENT_URL));
}

function shellWord(text) {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

function hostOf(url) {
  return new URL(url).hostname;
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
  return (await readyVoters()).length > 0;
}

async function readyVoters() {
  const urls = otherVoters();
  const requests = urls.map((url) => get(`http://${hostOf(url)}:${env.METRICS_PORT}/readyz`));
  const responses = await Promise.all(requests);
  return urls.filter((_url, index) => responses[index].ok);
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
