// Commands of etcdctl that go on until somebody ends them: watches, locks, elections, renewals.
// When one has printed what `until` waits for, another command or a signal comes.

import { type Command, run } from './etcdctl-commands.js';
import { SIGNALED } from './etcdctl-run.js';

/** Nothing but a signal ends a watch. */
const KILLED: Pick<Command, 'signal' | 'status'> = { signal: 'SIGTERM', status: SIGNALED };

/** Written before, from revision 2 on. */
const HISTORY: readonly Command[] = [
  run('put w1 a'),
  run('put w1 b'),
  run('put w2 c'),
  run('del w1'),
  run('put x é'),
  run('put w3 d'),
];

/** The end of the history's last event, in every format. Go's etcdctl writes each line separately. */
const LAST = /w3\nd\n|"dzM=".*\n|\\x77\\x33\n\\x64\n|"w3"[^]*"Lease" : 0+\n|w3[^\n"]/;
const FROM_START: readonly string[] = [
  ...['', '--prev-kv', '--hex', '--hex --prev-kv', '-w json', '-w json --prev-kv'],
  ...['-w fields --prev-kv', '-w fields --hex', '-w protobuf'],
];

function withProgram(
  line: string,
  program: readonly string[],
  more: Omit<Command, 'args'>,
): Command {
  return { args: [...run(line).args, '--', ...program], ...more };
}

const watches: Command[] = [
  ...FROM_START.map((flags) =>
    run(`watch w --prefix --rev=2 ${flags}`.trim(), { until: LAST, ...KILLED }),
  ),
  run('watch w1 w3 --rev=2', { until: /DELETE\nw1\n\n$/, ...KILLED }),
  run('watch w1 w2 w3 --rev=2', { until: /DELETE\nw1\n\n$/, ...KILLED, differs: 'C13' }),
  run('watch --rev=2', { env: { ETCDCTL_WATCH_KEY: 'x' }, until: /é\n$/, ...KILLED }),
  withProgram('watch x --rev=2', ['sh', '-c', 'env | grep ETCD_WATCH | sort'], {
    until: /ETCD_WATCH_VALUE=.*\n$/,
    ...KILLED,
  }),
  withProgram('watch x --rev=2', ['sh', '-c', 'exit 3'], { status: 1 }),
  withProgram('watch x --rev=2', ['nonexist'], { status: 1 }),
  withProgram('watch x --rev=2', ['/nonexist'], { status: 1 }),
  run('watch -i', {
    input: 'watch w2 --rev=2\n\nbogus\nwatch\nwatch a b --prefix\n',
    until: /c\n$/,
    status: 3,
  }),
  run('watch -i', { input: 'watch "x" --rev=2 -- echo "a b"\n', until: /a b\n$/, status: 3 }),
  run('watch -i', { input: 'watch a --bogus\n', status: 128 }),
  run('watch -i', { input: 'watch a --\n', status: 128 }),
  run('compaction 4'),
  ...['simple', 'json', 'fields'].map((format) =>
    run(`watch w -w ${format} --rev=2`, { status: 5 }),
  ),
];

const locks: Command[] = [
  run('lock l1', { until: /^l1\/.*\n\n$/, signal: 'SIGTERM' }),
  run('lock l1 -w json', { until: /\n$/, signal: 'SIGINT' }),
  run('lock l1 --ttl=5 echo held'),
  withProgram('lock l1', ['sh', '-c', 'exit 7'], { status: 7 }),
  withProgram('lock l1', ['sh', '-c', 'kill -9 $$'], { status: 255 }),
  run('lock l1 nonexist', { status: 1 }),
  run('lock l2', { until: /^l2\/.*\n\n$/, then: [run('get l2 --prefix')], signal: 'SIGTERM' }),
];

const elections: Command[] = [
  run('elect e1 me', { until: /\nme\n$/, signal: 'SIGTERM' }),
  ...['simple', 'json', 'fields'].map((format) =>
    run('elect e2 me', {
      until: /\nme\n$/,
      then: [run(`elect -l e2 -w ${format}`, { until: /\n$/, signal: 'SIGTERM' })],
      signal: 'SIGINT',
    }),
  ),
  run('elect e1 me -w fields', { until: /"Count" : 1\n$/, signal: 'SIGINT' }),
];

/** Leases of locks stay in the real server for a while, so this one comes first. */
const renewals: Command[] = [
  // Long enough for a stalled machine. The revocation is noticed after a third of it.
  run('lease grant 12'),
  run('lease keep-alive $lease', {
    until: /keepalived with TTL\(12\)\n/,
    then: [run('lease revoke $lease')],
  }),
  run('lease grant 1'),
];

export const SESSIONS: readonly Command[] = [
  ...HISTORY,
  ...renewals,
  ...watches,
  ...locks,
  ...elections,
];

const ROOT_USER = '--user=root:secret';

/** Who may do what, once a server asks for names. Only the real server does so far. */
export const ACCESS: readonly Command[] = [
  run('user add root:secret'),
  run('user add reader', { input: 'pw\npw\n' }),
  run('user add typed --interactive=false', { input: 'word\n' }),
  run('user add nobody --no-password'),
  run('user add reader:x', { status: 1 }),
  run('user passwd typed', { input: 'new\nnew\n' }),
  run('user list'),
  run('user list -w json'),
  run('user list -w fields', { status: 4 }),
  run('role add r'),
  run('role add r', { status: 1 }),
  run('role grant-permission r read a'),
  run('role grant-permission r write /a/ --prefix'),
  run('role grant-permission r readwrite k --from-key'),
  run('role grant-permission r READ b c -w json'),
  run("role grant-permission r read '' --prefix"),
  run('role get r'),
  run('role get r -w json'),
  run('role get r -w fields'),
  run('role get root', { status: 1 }),
  run('role list -w fields'),
  run('role revoke-permission r a'),
  run('role revoke-permission r b c'),
  run('role revoke-permission r k --from-key'),
  run('role revoke-permission r nothing', { status: 1 }),
  run('user grant-role reader r'),
  run('user get reader'),
  run('user get reader --detail -w json'),
  run('user get reader -w json'),
  run('auth enable'),
  run('auth status'),
  run(`auth status ${ROOT_USER}`),
  run(`auth status ${ROOT_USER} -w json`),
  run(`role get root ${ROOT_USER}`),
  run(`put a 1 ${ROOT_USER}`),
  run('get a', { status: 1 }),
  run('get a --user=reader:pw', { status: 0 }),
  run('get a --user=reader --password=pw'),
  run('get a --user=reader', { input: 'pw\n' }),
  run('put a 2 --user=reader:pw', { status: 1 }),
  run('get a --user=reader:wrong', { status: 2 }),
  run('get a --user=unknown:x', { status: 2 }),
  run('endpoint health --user=reader:pw'),
  run('watch a --rev=1 --user=typed:new', { status: 5 }),
  run(`auth disable ${ROOT_USER}`),
  run('get a --user=reader:wrong'),
  run('user revoke-role reader r'),
  run('user delete reader'),
  run('role delete r'),
];
