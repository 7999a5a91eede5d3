// `npm run bench -- NAME [flags]`: runs one benchmark in a process of its own. See bench/README.md.

import { spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const SUITES: Readonly<Record<string, string>> = {
  record: 'every published comparison with Go etcd',
  wide: 'each feature through each interface, beside a peer',
  main: 'reads and writes of one member (the default)',
  cluster: 'three members',
  faults: 'one failed process, machine, disk or link',
  'false-alarms': 'conditions that must not move the leadership',
  kubernetes: 'the requests of kube-apiserver',
  capacity: 'the largest Kubernetes cluster that three members carry',
  'control-plane': 'real Kubernetes through faults, against the last release and Go etcd',
  fleet: '10,000 clientv3 programs with passwords, through restarts and crashes',
  serial: 'three members with TLS, and the time of the main thread',
  sizes: 'value sizes, and a cold start',
  watch: 'watch delivery',
  overload: 'more requests than a cluster can serve',
  upkeep: 'latency during compaction, defragmentation and snapshots',
  scale: 'large databases',
  churn: 'database size under constant rewriting',
  reclaim: '--auto-reclaim under many times the quota in writes',
  replicas: 'read replicas',
  tenants: 'latency beside a noisy tenant',
  'access-file': 'etcdctl auth apply for 1,000 users',
  backup: 'continuous backup',
  'traffic-cost': 'the cost that etcdctl top estimates, against CPU time',
  'small-host': 'a low memory limit, and logins beside busy programs',
  soak: 'real clients on long-lived connections, for half an hour',
  console: 'the web console on a large database',
  jobs: 'the job queue beside BullMQ on Redis',
  client: 'the client library beside the last release and etcd3',
};

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const MICRO = readdirSync(pathOf('micro')).flatMap((file) =>
  file.endsWith('.js') ? [`micro/${file.slice(0, -3)}`] : [],
);
const USAGE = [
  'Usage: npm run bench -- NAME [flags]; NAME --help lists the flags.',
  ...Object.entries(SUITES).map(([name, subject]) => `  ${name.padEnd(14)}${subject}`),
  `Without a server: ${MICRO.join(', ')}`,
].join('\n');

const args = process.argv.slice(2);
const name = args.length === 0 || args[0].startsWith('-') ? 'main' : (args.shift() as string);
if (process.argv[2] === '--help') console.log(USAGE);
else if (!Object.hasOwn(SUITES, name) && !MICRO.includes(name)) {
  console.error(`unknown benchmark "${name}"\n${USAGE}`);
  process.exitCode = 2;
} else {
  const program = MICRO.includes(name)
    ? ['--expose-gc', pathOf(`${name}.js`)]
    : [pathOf(`suites/${name}.js`)];
  // The terminal sends SIGINT to the benchmark too, which removes its data first.
  process.on('SIGINT', () => undefined);
  spawn(process.execPath, [...program, ...args], { stdio: 'inherit' }).on('exit', (code) => {
    process.exitCode = code ?? 1;
  });
}
