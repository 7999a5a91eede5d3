// Property 3: each refusal with its one next step, the check of its cause, and how the operator follows it.

import { IN_PLACE } from '../stories/recoveries.js';
import type { Host } from '../stories/stage.js';
import { type Fleet, isRunning, type View } from './fleet.js';
import { PRODUCTION } from './procedures.js';
import type { Judge } from './properties.js';

interface Operator {
  readonly fleet: Fleet;
  readonly judge: Judge;
  readonly lastJoins: ReadonlyMap<Host, string>;
  readonly lastRecoveries: ReadonlyMap<Host, string>;
  command(host: Host, line: string): Promise<boolean>;
  rejoin(host: Host, through: Host): Promise<void>;
  followDoctor(): Promise<void>;
}

interface Refusal {
  readonly operator: Operator;
  readonly host: Host;
  readonly message: string;
  /** Of a command, which `again` repeats. */
  readonly line?: string;
  /** The members that ran when it began. */
  readonly running?: readonly Host[];
  readonly again?: (line?: string) => Promise<boolean>;
}

interface Row {
  readonly pattern: RegExp;
  isTrue(refusal: Refusal, match: RegExpExecArray): boolean | Promise<boolean>;
  follow(refusal: Refusal, match: RegExpExecArray): Promise<unknown>;
}

/** A second instruction. */
const ALTERNATIVE =
  /otherwise|, or (add|pass|run|remove|delete|restore|choose)|([.;] (To|If) .*){2}/i;

const ROWS: readonly Row[] = [
  {
    pattern: /the member at (\S+) continues this cluster.*run "etcdctl member join"/,
    isTrue: ({ operator }, [, url]) => !viewOf(operator, hostAt(operator, url))?.data.staging,
    follow: ({ operator, host }, [, url]) => operator.rejoin(host, hostAt(operator, url)),
  },
  {
    pattern: /permanently removed.*to add it again, run "etcdctl member join"/,
    isTrue: ({ operator, host }) => !operator.judge.production[0]?.voters.includes(host.peerUrl),
    follow: joinProduction,
  },
  {
    pattern: /\(([\w, ]+)\) has a quorum.*older: stop its members .*until you delete (\S+)$/,
    isTrue: ({ operator }, [, names]) =>
      !viewOf(operator, operator.fleet.named(names)[0])?.data.late,
    async follow({ operator, host, message }, [, names, file]) {
      const { fleet } = operator;
      for (const other of fleet.named(names)) await fleet.stop(other);
      if (message.includes('run "etcdutl recover')) await operator.command(host, IN_PLACE);
      else host.machine.remove(file);
      await fleet.start([host], /--force-new-cluster/.exec(message)?.[0]);
      for (const other of fleet.named(names)) await operator.rejoin(other, host);
    },
  },
  {
    pattern: /\(([\w, ]+)\) has a quorum.*If it is unrelated, start this member with (\S+)\. /,
    isTrue: ({ operator, host }, [, names]) =>
      !PRODUCTION.includes(host.name) &&
      !viewOf(operator, operator.fleet.named(names)[0]).data.staging,
    async follow({ operator, host }, [, , flag]) {
      await operator.fleet.start([host], flag);
      if ((await host.get('staging')) !== 'only-here')
        operator.judge.report('older data continues', `the clone on ${host.name} lacks its write`);
    },
  },
  {
    pattern:
      /recovered with another peer URL, (\S+)\. .* again with (.*?)(?:, and with (\S+) .*)?\. For/,
    isTrue: ({ host }, [, url]) => url !== host.peerUrl,
    async follow({ operator, host }, [, , flags, source]) {
      const last = operator.lastRecoveries.get(host).replace(/ --initial-advertise\S+/, '');
      const line = source ? `${last.replace(/ data$/, '')} ${source}` : last;
      if (await operator.command(host, `${line} ${flags}`)) await operator.fleet.start([host]);
    },
  },
  {
    pattern: /This member has revision (\d+).*the other side revision (\d+).*"etcdctl member join"/,
    isTrue: (_, [, own, theirs]) => Number(own) <= Number(theirs),
    follow: joinProduction,
  },
  {
    pattern: /(already been bootstrapped|runs the restored cluster).*run "etcdctl member join"/,
    isTrue: ({ host }) => host.machine.list('data').length === 0,
    follow: joinProduction,
  },
  {
    pattern: /lacks entries that it acknowledged.*run "etcdctl member join"/,
    isTrue: ({ host }) => host.machine.list('.').some((name) => name.startsWith('data.')),
    follow: joinProduction,
  },
  {
    pattern: /added with another peer URL, (\S+)\. Run "(.*?)", and repeat .* (--peer-urls \S+)\. /,
    isTrue: ({ host }, [, url]) => url !== host.peerUrl,
    async follow({ operator, host }, [, , remove, flag]) {
      const join = operator.lastJoins.get(host).replace(/ --peer-urls=\S+/, '');
      await operator.command(host, `${remove} ${/--endpoints=\S+/.exec(join)}`);
      if (await operator.command(host, `${join} ${flag}`)) await operator.fleet.start([host]);
    },
  },
  {
    pattern: /Run etcdctl doctor with the endpoints of all members/,
    isTrue: ({ operator, host }) => viewOf(operator, host) === undefined,
    follow: ({ operator }) => operator.followDoctor(),
  },
  {
    pattern: /It needs the endpoints of a cluster with a quorum.*such as this one, start them/,
    isTrue: async ({ operator, line, running }) =>
      (await operator.fleet.views()).every(
        ({ host }) => !line.includes(host.clientUrl) || !running.includes(host),
      ),
    async follow({ operator: { fleet, judge }, host, line }) {
      const known = fleet.named(PRODUCTION).filter(({ clientUrl }) => line.includes(clientUrl));
      const isVoter = judge.production[0]?.voters.includes(host.peerUrl);
      await fleet.start(isVoter ? [...known, host] : known);
    },
  },
  {
    pattern: /, (\S+)\): only 0 of 1 voters respond.*check its URL with "etcdctl doctor"/,
    isTrue: ({ operator }, [, url]) => !isRunning(hostAt(operator, url)),
    follow: ({ operator, again }) => operator.followDoctor().then(() => again()),
  },
  {
    pattern: /another process has locked it, so stop the member first/,
    isTrue: ({ host }) => isRunning(host),
    follow: ({ operator, host, again }) => operator.fleet.stop(host).then(() => again()),
  },
  {
    pattern: /refusing to replace .*, (\S+)\): it is still running; stop it first/,
    isTrue: ({ operator }, [, url]) => isRunning(hostAt(operator, url)),
    // Its directory has the identity of another host's member, so the linked section applies.
    follow: ({ host, line, again }) => again(`${line} --peer-urls=${host.peerUrl}`),
  },
  {
    pattern: /\(unstarted, (\S+)\)\]; first start the unstarted one/,
    isTrue: ({ operator }, [, url]) => !isRunning(hostAt(operator, url)),
    follow: ({ operator, again }, [, url]) =>
      operator.fleet.start([hostAt(operator, url)]).then(() => again()),
  },
  {
    pattern: /belongs to member "(\w)"; run the command on the directory of "(\w)"/,
    isTrue: ({ host }, [, name]) => host.name === name,
    async follow({ operator, line }, [, , name]) {
      await operator.command(operator.fleet.named(name)[0], line);
    },
  },
  {
    pattern: /is not empty; choose another one/,
    isTrue: ({ host }) => host.machine.list('data').length > 0,
    follow: ({ line, again }) => again(line.replace('--data-dir=data', '--data-dir=other')),
  },
  {
    // The message of Go etcd.
    pattern: /data-dir "data" not empty or could not be read/,
    isTrue: ({ host }) => host.machine.list('data').length > 0,
    follow({ host, again }) {
      host.moveAside();
      return again();
    },
  },
  {
    pattern: /does not show which member it is.*; if .* is right, add (--peer-urls)?/,
    isTrue: ({ host }) => host.machine.list('data').length === 0,
    // A recovery of an empty directory has the wrong path.
    follow: async ({ host, line, again }, [, flag]) =>
      flag !== undefined && again(`${line} ${flag}=${host.peerUrl}`),
  },
];

function hostAt({ fleet }: Operator, url: string): Host {
  return fleet.hosts.find(({ peerUrl }) => peerUrl === url);
}

function viewOf({ judge }: Operator, host: Host): View | undefined {
  return judge.views.find((view) => view.host === host);
}

async function joinProduction({ operator, host }: Refusal): Promise<void> {
  const [through] = operator.judge.production;
  if (through !== undefined) await operator.rejoin(host, through.host);
}

/** Returns the result of the repeated command, if there is one. */
export async function followAdvice(refusal: Refusal): Promise<unknown> {
  const { operator, host, message } = refusal;
  const report = (problem: string) =>
    operator.judge.report('no single true step', `${problem} on ${host.name}: ${message}`);
  operator.fleet.trace(`${host.name}: ${message}`);
  const row = ROWS.find(({ pattern }) => pattern.test(message));
  if (row === undefined) return report('unknown advice');
  const match = row.pattern.exec(message);
  if (ALTERNATIVE.test(message)) report('several steps');
  if (!(await row.isTrue(refusal, match))) report('a false cause');
  return row.follow(refusal, match);
}
