// Plain HTTP requests for the ports of a member, in the order in which they are sent: what probes,
// scripts, browsers and mistaken clients ask. `http-ports.test.ts` sends them to both servers.

/** `client` serves gRPC beside HTTP, unless there is a port `http`. */
export type PortName = 'client' | 'http' | 'socket' | 'metrics' | 'peer';

export interface PortRequest {
  readonly port: PortName;
  /** The first line without its version, which may stand there too. */
  readonly line: string;
  readonly headers?: readonly string[];
  readonly body?: string;
  /** It is not compared: numbers and blanks in it are every server's own. */
  readonly ownBody?: boolean;
  /** Row of test/interop/differences.yaml. */
  readonly differs?: string;
}

type Options = Omit<PortRequest, 'port' | 'line'>;

function ask(port: PortName, line: string, options: Options = {}): PortRequest {
  return { port, line, ...options };
}

const PROBES: readonly string[] = [
  'GET /health',
  'GET /health?serializable=true',
  'GET /health?serializable=1',
  'GET /health?exclude=NOSPACE',
  'GET /health?exclude=NOSPACE&exclude=CORRUPT',
  'GET /health?exclude=nospace',
  'GET /health?exclude=CORRUPT,NOSPACE',
  'GET /livez',
  'GET /livez?verbose',
  'GET /livez?verbose=false',
  'GET /livez?exclude=serializable_read',
  'GET /livez?exclude=serializable_read&verbose',
  'GET /livez?exclude=ping&verbose',
  'GET /livez?exclude=&verbose',
  'GET /livez/serializable_read',
  'GET /livez/serializable_read?verbose',
  'GET /livez/serializable_read?exclude=serializable_read&verbose',
  'GET /livez/linearizable_read',
  'GET /livez/',
  'GET /readyz',
  'GET /readyz?verbose',
  'GET /readyz?verbose&exclude=data_corruption',
  'GET /readyz?verbose&exclude=data_corruption&exclude=linearizable_read',
  'GET /readyz?verbose&exclude=data_corruption,linearizable_read',
  'GET /readyz/data_corruption',
  'GET /readyz/serializable_read?verbose',
  'GET /readyz/linearizable_read?verbose',
  'GET /readyz/non_learner?verbose',
  'GET /readyz/none',
  'GET /readyz/',
];

const OTHER_METHODS: readonly string[] = [
  'HEAD /health',
  'POST /health',
  'DELETE /health',
  'HEAD /livez',
  'POST /readyz?verbose',
  'PUT /readyz/linearizable_read',
  'OPTIONS /health',
];

const PATHS: readonly string[] = [
  'GET /version',
  'GET /version?x=y',
  'HEAD /version',
  'POST /version',
  'GET /version HTTP/1.0',
  'GET /',
  'GET /v1/keys',
  'GET /members',
  'GET /config/local/log',
  'GET //version',
  'GET /./health?serializable=true',
  'GET /x/../version',
  'POST //version',
  'HEAD //version',
  'GET /Version',
  'OPTIONS /anything',
  'OPTIONS *',
  'GET /debug/pprof/',
  'GET /debug/pprof/cmdline',
  'GET /debug/requests',
  'GET /debug/events',
];

/** The form of proxies, and paths with codes for their letters. */
const TARGETS: readonly string[] = [
  'GET http://host:2379/health',
  'GET HTTPS://user:word@[::1]:2379/version?x',
  'GET http://host',
  'GET http://host?a=b',
  'GET http://host//version',
  'GET http:version',
  'GET http://[::1/version',
  'GET http://host:x/version',
  'GET http://%41/version',
  'GET version',
  'GET ?version',
  'GET *',
  'CONNECT host:2379',
  'GET /%76ersion',
  'GET /%6Civez/serializable%5Fread',
  'GET /livez%2Fserializable_read',
  'GET /version%',
  'GET /version%0g',
  'GET /version%00',
  'GET /x/%2e%2e/version',
  "GET /a!b'c(d)//e?<f>",
  'POST /v3%2Fkv/range',
];

const WATCHING: readonly PortRequest[] = [
  ...[...PROBES, ...OTHER_METHODS].map((line) => ask('client', line)),
  ask('client', 'GET /metrics', { ownBody: true }),
  ask('client', 'GET /debug/vars', { ownBody: true }),
  ask('client', 'POST /debug/vars'),
  ask('client', 'HEAD /metrics', { ownBody: true }),
  ask('client', 'POST /metrics', { ownBody: true }),
];

/** A member that was told nothing about its ports. */
export const ONE_PORT: readonly PortRequest[] = [
  ...WATCHING,
  ...[...PATHS, ...TARGETS].map((line) => ask('client', line)),
  ask('client', 'GET /v3'),
  ask('client', 'GET /v3?a=<b>&c="d"'),
  ask('client', 'GET /version', { headers: ['Origin: http://a.example'] }),
  ask('client', 'GET /none', { headers: ['Origin: http://a.example'] }),
  ask('client', 'OPTIONS /v3/kv/range', { headers: ['Origin: http://a.example'] }),
  ask('client', 'GET /version', { headers: ['Host: evil.example'] }),
  ask('client', 'GET /version', { headers: ['Host:'] }),
  ask('client', 'POST /v3/kv/range', { body: '{}', ownBody: true }),
  ask('client', 'GET //%76ersion', { differs: 'H1' }),
  ask('peer', 'GET /version'),
  ask('peer', 'HEAD /version'),
  ask('peer', 'GET /health'),
  ask('peer', 'GET /livez'),
  ask('peer', 'GET /metrics'),
];

const ORIGINS = [
  'http://a.example:8080',
  'http://a.example',
  'http://b.example:80',
  'https://a.example:8080',
  'HTTP://A.EXAMPLE:8080',
  'null',
  '',
];

const HOSTS = [
  'known.example',
  'known.example:2379',
  'KNOWN.example',
  'known.example.',
  'sub.known.example',
  'evil.example',
  'evil.example:80',
  'ev"il<&>.example',
  '127.0.0.1:1',
  '[::1]:2379',
  '[::1]',
  '',
];

/**
 * With a port for HTTP, a socket for it, one for who watches, an origin and hosts that are known,
 * and no gateway.
 */
export const MANY_PORTS: readonly PortRequest[] = [
  ...['http', 'socket'].flatMap((port) => [
    ...PATHS.map((line) => ask(port as PortName, line)),
    ask(port as PortName, 'GET /health'),
    ask(port as PortName, 'GET /v3'),
    ask(port as PortName, 'POST /v3/kv/range', { body: '{}' }),
  ]),
  ...ORIGINS.map((origin) => ask('http', 'GET /version', { headers: [`Origin: ${origin}`] })),
  ...ORIGINS.map((origin) => ask('http', 'OPTIONS /x', { headers: [`Origin: ${origin}`] })),
  ...HOSTS.map((host) => ask('http', 'GET /version', { headers: [`Host: ${host}`] })),
  ask('http', 'OPTIONS /version', { headers: ['Host: evil.example'] }),
  ask('client', 'GET /version'),
  ...[...PROBES, ...OTHER_METHODS, ...PATHS].map((line) => ask('metrics', line)),
  ask('metrics', 'GET /metrics', { ownBody: true }),
  ask('metrics', 'GET /health', { headers: ['Host: evil.example'] }),
  ask('metrics', 'GET /health', { headers: ['Origin: http://a.example'] }),
  ask('metrics', 'POST /v3/kv/range', { body: '{}' }),
];

/** Raises an alarm, asks all probes, and disarms it. */
export function underAlarm(alarm: 'NOSPACE' | 'CORRUPT'): readonly PortRequest[] {
  const change = (action: string): PortRequest =>
    ask('client', 'POST /v3/maintenance/alarm', {
      body: JSON.stringify({ action, alarm, memberID: '0' }),
      ownBody: true,
    });
  return [change('ACTIVATE'), ...PROBES.map((line) => ask('client', line)), change('DEACTIVATE')];
}

/** A member that has no leader: its clients wait, who watches is answered. */
export const LEADERLESS: readonly PortRequest[] = [
  'GET /health',
  'GET /health?serializable=true',
  'GET /livez?verbose',
  'GET /readyz?exclude=linearizable_read&verbose',
  'GET /readyz',
  'GET /readyz/linearizable_read',
].map((line) => ask('metrics', line));

export const LEARNER: readonly PortRequest[] = [
  'GET /health',
  'GET /livez',
  'GET /readyz',
  'GET /readyz?exclude=non_learner',
  'GET /readyz/non_learner',
].map((line) => ask('client', line));
