// What `npm start` shows on a terminal instead of the server's JSON log: how to reach the server,
// followed by its warnings and errors.
import { join, relative, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from './build/install.mjs';

/** Warnings that every start and stop with default flags produces. */
const ROUTINE_WARNINGS = [
  'Running http and grpc server on single port',
  "it isn't recommended to use default name",
  'simple token is not cryptographically signed',
  'grpc service status changed',
];
/** Raft's timer fired before the first write was durable, as it can right after an installation. */
const EARLY_ELECTION = /cannot campaign at term \d+ since there are still pending configuration/;
const SLOW_START_MS = 5000;
const FULL_LOG = 'npm start -- --log-level=info';

/** False for piped output, for the proxies, and when the user may have configured logging. */
export function wantsSummary(args) {
  if (!process.stdout.isTTY || !process.stderr.isTTY) return false;
  if (['gateway', 'grpc-proxy'].includes(args[0])) return false;
  if (args.some((arg) => /^--?(log-|config-file)/.test(arg))) return false;
  return !Object.keys(process.env).some((name) => /^ETCD_(LOG_|CONFIG_FILE)/.test(name));
}

function parseEntry(line) {
  try {
    const entry = JSON.parse(line);
    return typeof entry?.msg === 'string' ? entry : undefined;
  } catch {
    return undefined;
  }
}

/** Fields stay JSON-encoded: they may contain keys with terminal control characters. */
function formatEntry({ level, msg, ts: _ts, caller: _caller, ...fields }) {
  const details = Object.entries(fields).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [`${level}: ${msg.replace(/\p{Cc}/gu, ' ')}`, ...details].join(' ');
}

function shellWord(text) {
  if (process.platform === 'win32') return `"${text}"`;
  return /^[\w./:=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

function etcdctlCommand(cwd) {
  const path = join(ROOT, 'bin', 'etcdctl');
  const word = shellWord(cwd === ROOT ? relative(cwd, path) : path);
  return process.platform === 'win32' ? `node ${word}` : word;
}

/** The console is served only together with the gRPC gateway. */
function hasConsole(args) {
  const flag = args.findLast((arg) => /^--?enable-grpc-gateway=/.test(arg));
  return !/^(0|f|false)$/i.test(flag?.split('=')[1] ?? process.env.ETCD_ENABLE_GRPC_GATEWAY ?? '');
}

function summary({ listenUrls, dataDir, args, cwd }) {
  const urls = listenUrls.map((url) => url.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//localhost:'));
  const [endpoint] = urls;
  // The server lists --listen-client-http-urls last.
  const httpUrl = urls.findLast((url) => url.startsWith('http'));
  const flag = endpoint === 'http://localhost:2379' ? '' : ` --endpoints=${shellWord(endpoint)}`;
  return [
    'etcd is ready to serve client requests. Press Ctrl-C to stop it.',
    '',
    `  Endpoint        ${endpoint}`,
    ...(httpUrl && hasConsole(args) ? [`  Console         ${httpUrl}/console/`] : []),
    `  Data directory  ${resolve(cwd, dataDir)}`,
    `  Try             ${etcdctlCommand(cwd)}${flag} put greeting hello`,
    `  Full log        ${FULL_LOG}`,
    '',
  ].join('\n');
}

/** Reads the server's log from the stream `log`. */
export function printSummary(log, { args, cwd }) {
  let dataDir = '';
  let lastEntry;
  // Waiting for a quorum or for the data directory's lock is logged at the info level.
  const slowStart = setInterval(() => {
    if (lastEntry !== undefined) console.error(`etcd is not ready yet. ${formatEntry(lastEntry)}`);
    lastEntry = undefined;
  }, SLOW_START_MS).unref();
  createInterface({ input: log }).on('line', (line) => {
    const entry = parseEntry(line);
    if (entry === undefined) {
      console.error(line);
    } else if (entry.msg === 'now serving peer/client/metrics') {
      clearInterval(slowStart);
      console.log(summary({ listenUrls: entry['listen-client-urls'], dataDir, args, cwd }));
    } else if (entry.level === 'info' || EARLY_ELECTION.test(entry.msg)) {
      dataDir = entry['data-dir'] ?? dataDir;
      lastEntry = entry;
    } else if (!ROUTINE_WARNINGS.some((start) => entry.msg.startsWith(start))) {
      console.error(formatEntry(entry));
    }
  });
}
