// Everything that an etcd has, asked from its programs themselves, real or ours: help texts are
// read, a running member is asked whether it knows a method, a path or a figure. No question does
// anything: messages are broken, methods of HTTP the wrong ones.
//
// What is asked for comes from the real one's Go module: its descriptors of services with their
// HTTP annotations, and the places of its source where paths and metrics are registered.

import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Item, Kind } from '../../../tools/compatibility/inventory.js';
import { framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { freePort } from '../../harness/member-process.js';
import { runWorkload } from './observability/metrics-workload.js';
import { askProgram, type Oracles, ROOT } from '../../harness/oracles.js';
import { startServer } from '../../harness/built-server.js';

export interface Questions {
  /** `/etcdserverpb.KV/Range` */
  readonly methods: readonly string[];
  /** `/v3/kv/range` */
  readonly routes: readonly string[];
  /** Of plain HTTP, on whatever port. */
  readonly paths: readonly string[];
  /** Of metrics; those with labels are on the page only when something has happened. */
  readonly families: readonly string[];
}

const UNIMPLEMENTED = 12;
/** Dozens of Node.js processes at once would starve the members of other test files. */
const PROGRAMS_AT_ONCE = 3;
/** The real help lists these two, and the server does not know them. */
const ONLY_LISTED = ['discovery', 'discovery-proxy'];

/** What the Go module speaks of. */
export function questionsOf(describer: string): Questions {
  const lines = askProgram(describer, ['describe']).filter((line) => line.startsWith('method '));
  const methods = lines.map((line) => line.split(' ')[1] ?? '');
  const routes = lines.flatMap((line) => /rest=(\S+)/.exec(line)?.[1]?.split(',') ?? []);
  const sources = ['server', 'pkg'].flatMap((name) => sourcesOf(`go.etcd.io/etcd/${name}/v3`));
  return { methods, routes, paths: registeredPaths(sources), families: familiesIn(sources) };
}

function sourcesOf(module: string): string[] {
  const args = ['list', '-m', '-f', '{{.Dir}}', module];
  const { stdout } = spawnSync('go', args, { cwd: join(ROOT, 'interop'), encoding: 'utf8' });
  const folder = stdout.trim();
  return readdirSync(folder, { recursive: true })
    .map(String)
    .filter((name) => name.endsWith('.go') && !/_test\.go$|\.pb(\.gw)?\.go$/.test(name))
    .map((name) => readFileSync(join(folder, name), 'utf8'));
}

/** `prometheus.CounterOpts{Namespace: "etcd", Subsystem: "network", Name: "active_peers", …` */
function familiesIn(sources: readonly string[]): string[] {
  const parts = ['Namespace', 'Subsystem', 'Name'].map((name) => `${name}: *"(\\w+)",\\s*`);
  const options = new RegExp(`Opts\\{\\s*${parts.join('')}`, 'g');
  return [...sources.join('\n').matchAll(options)].map((match) => match.slice(1).join('_'));
}

/** `mux.Handle(peerMembersPath, …)`, `m[HTTPPrefixPProf+"/heap"] = …`, with constants put in. */
function registeredPaths(sources: readonly string[]): string[] {
  const constants = new Map<string, string>();
  const all = sources.join('\n');
  for (const [, name = '', value = ''] of all.matchAll(/\b(\w+) *= "([^"\s]*)"/g)) {
    constants.set(name, value);
  }
  for (const [, name = '', first = '', last] of all.matchAll(
    /\b(\w+) *= path\.Join\((\w+), "(\w+)"\)/g,
  )) {
    constants.set(name, `${constants.get(first)}/${last}`);
  }
  const registration = /(?:\.Handle(?:Func)?|\.registerUserHandler)\(\s*([^,]+),|\bm\[(.+?)\] = /g;
  const paths = [...all.matchAll(registration)].flatMap(([, argument, key]) => {
    const parts = (argument ?? key ?? '').split('+').map((part) => {
      const name = /^(?:\w+\.)?(\w+)$/.exec(part.trim())?.[1] ?? '';
      return /^\s*"(.*)"\s*$/.exec(part)?.[1] ?? constants.get(name);
    });
    return parts.includes(undefined) ? [] : [parts.join('')];
  });
  // Made of the names of checks, which the member tells.
  const checks = ['checkTypeLivez', 'checkTypeReadyz'].map((name) => `/${constants.get(name)}`);
  return [...new Set([...paths, ...checks])].filter((path) => path.startsWith('/')).sort();
}

/** `refuses`: whether the server takes a flag only to say that it cannot do it. */
export async function askEtcd(
  t: TestContext,
  programs: Pick<Oracles, 'etcd' | 'etcdctl' | 'etcdutl'>,
  { questions, refuses }: { questions: Questions; refuses: (flag: string) => Promise<boolean> },
): Promise<Item[]> {
  const items: Item[] = [];
  const add = (kind: Kind, names: readonly string[]): void => {
    items.push(...names.map((name) => ({ kind, name })));
  };
  const help = await outputOf(programs.etcd, ['--help']);
  for (const name of matches(help, /^ {2}(?:etcd )?--([\w-]+)/gm)) {
    if (!ONLY_LISTED.includes(name) && !(await refuses(name))) add('flag', [name]);
  }
  add('gate', matches(help, /^ +(\w+)=true\|false/gm));
  add('program', matches(help, /^ {2}etcd ([a-z][\w-]*)$/gm));
  add('etcdctl', matches(await outputOf(programs.etcdctl, ['options']), /^.{6}(--[\w-]+)/gm));
  for (const program of ['etcdctl', 'etcdutl'] as const) {
    add(program, await commandsBelow(programs[program], []));
  }

  const metricsPort = await freePort();
  const member = await startServer(t, {
    binary: programs.etcd,
    flags: [
      '--metrics=extensive',
      // With it there are pages for debugging.
      '--log-level=debug',
      `--listen-metrics-urls=http://127.0.0.1:${metricsPort}`,
    ],
  });
  const ports = {
    client: member.clientUrl,
    metrics: `http://127.0.0.1:${metricsPort}`,
    peer: member.peerUrl,
  };
  const page = async (path: string): Promise<string> => (await fetch(ports.client + path)).text();
  add('method', await knownMethods(ports.client, questions.methods));
  for (const route of questions.routes) {
    // It says that the method is wrong, or that there is nothing.
    if ((await fetch(ports.client + route)).status !== 404) add('route', [route]);
  }
  const checks = ['/livez', '/readyz'].map(async (path) => {
    return matches(await page(`${path}?verbose`), /^\[\+\](\w+) ok/gm).map(
      (name) => `${path}/${name}`,
    );
  });
  const paths = [...questions.paths, ...(await Promise.all(checks)).flat()];
  for (const kind of ['client', 'metrics', 'peer'] as const) {
    const known = paths.map(async (path) => ((await isThere(ports[kind] + path)) ? [path] : []));
    add(kind, (await Promise.all(known)).flat());
  }
  await runWorkload(ports.client);
  add('family', matches(await page('/metrics'), /^# TYPE (\S+)/gm));
  return items;
}

/** Whoever knows the method says that the message is broken. */
async function knownMethods(url: string, paths: readonly string[]): Promise<string[]> {
  const connection = new GrpcConnection(url);
  const known: string[] = [];
  for (const path of paths) {
    const { code } = await connection.call({ path, body: framed(Uint8Array.of(0xff)) });
    if (code !== UNIMPLEMENTED) known.push(path);
  }
  connection.close();
  return known;
}

/** Profiles would take half a minute. */
async function isThere(url: string): Promise<boolean> {
  const answer = await fetch(`${url}?seconds=1`, { redirect: 'manual' });
  return !['404 page not found\n', 'Unknown profile\n'].includes(await answer.text());
}

async function commandsBelow(program: string, names: readonly string[]): Promise<string[]> {
  const help = await outputOf(program, [...names, '--help']);
  const flags = matches(/\nFlags:\n((?: .*\n)*)/.exec(help)?.[1] ?? '', /^.{6}(--[\w-]+)/gm);
  const own = flags.filter((flag) => flag !== '--help').map((flag) => [...names, flag].join(' '));
  const lists = matches(
    help,
    /^(?:Available Commands:|[\w-]+( [\w-]+)? commands)\n((?: .*\n)*)/gm,
    2,
  );
  const commands = lists.flatMap((list) => matches(list, /^ {2}([\w-]+)/gm));
  const below = commands.map((name) => commandsBelow(program, [...names, name]));
  const all = (await Promise.all(below)).flat();
  return [...own, ...commands.map((name) => [...names, name].join(' ')), ...all];
}

function matches(text: string, pattern: RegExp, group = 1): string[] {
  return [...text.matchAll(pattern)].map((match) => match[group] ?? '');
}

const queues = Array.from({ length: PROGRAMS_AT_ONCE }, () => Promise.resolve(''));

function outputOf(program: string, args: readonly string[]): Promise<string> {
  const output = queues[0].then(() => run(program, args));
  queues.shift();
  queues.push(output);
  return output;
}

/** Both streams: the usage of the server goes to the second. */
function run(program: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile(program, args, (error, stdout, stderr) => {
      assert.ok(error === null, `${program} ${args.join(' ')}: ${stderr}`);
      resolve(`${stdout}\n${stderr}`);
    });
  });
}
