// The failpoints of a test build, controlled like those of go.etcd.io/gofail: GOFAIL_FAILPOINTS sets
// them at startup, and GOFAIL_HTTP is the address of the endpoint. The actions are `panic`, `print` and
// `sleep("DURATION")`. The first execution of each is appended to the file FAILPOINTS_LOG.
// build.mjs defines PLACES.
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';

const { GOFAIL_FAILPOINTS = '', GOFAIL_HTTP, FAILPOINTS_LOG } = process.env;
const names = new Set(PLACES.map(({ name }) => name));
const deferring = new Set(PLACES.filter(({ defers }) => defers).map(({ name }) => name));
const actions = new Map(GOFAIL_FAILPOINTS.split(';').map((term) => term.split('=')));
const logged = new Set();

export function reach(name) {
  const action = actions.get(name);
  if (action === 'panic' || action === 'print') log(name, action);
  if (action === 'panic') process.kill(process.pid, 'SIGKILL');
  const delayMs = deferring.has(name) ? undefined : sleepMs(name);
  if (delayMs !== undefined) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
}

/** Go etcd sleeps in one goroutine, so the rest of the member keeps running here too. */
export function defer(name, run) {
  const delayMs = sleepMs(name);
  if (delayMs !== undefined) setTimeout(run, delayMs);
  return delayMs !== undefined;
}

function sleepMs(name) {
  const [, count, unit] = /^sleep\("([\d.]+)(m?s)"\)$/.exec(actions.get(name) ?? '') ?? [];
  if (count === undefined) return undefined;
  log(name, 'sleep');
  return Number(count) * (unit === 's' ? 1000 : 1);
}

function log(name, action) {
  const line = `${name}=${action}\n`;
  if (FAILPOINTS_LOG !== undefined && !logged.has(line)) appendFileSync(FAILPOINTS_LOG, line);
  logged.add(line);
}

function respond({ method, url }, body, response) {
  const name = url.slice(1);
  if (method === 'GET' && name === '') {
    response.end([...names].map((each) => `${each}=${actions.get(each) ?? ''}\n`).join(''));
  } else if (!names.has(name)) {
    response.writeHead(400).end(`failpoint ${name} does not exist\n`);
  } else if (method === 'PUT' || method === 'DELETE') {
    actions.set(name, method === 'PUT' ? body : undefined);
    response.writeHead(204).end();
  } else {
    response.writeHead(405).end();
  }
}

if (GOFAIL_HTTP !== undefined) {
  const { hostname, port } = new URL(`http://${GOFAIL_HTTP}`);
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk) => {
      body += chunk;
    });
    request.on('end', () => respond(request, body, response));
  });
  server.listen(Number(port), hostname).unref();
}
