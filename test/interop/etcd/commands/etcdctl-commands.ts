// The commands that etcdctl.test.ts runs on both servers, in order: each builds on what the ones
// before it wrote. `status` is the exit code that the real etcdctl gives against the real server.

export interface Command {
  readonly args: readonly string[];
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** For a command that goes on by itself: what it has printed when `then` and `signal` come. */
  readonly until?: RegExp;
  /** Run with the same binary while it goes on. */
  readonly then?: readonly Command[];
  readonly signal?: NodeJS.Signals;
  /** Row of test/interop/differences.yaml that says why our etcdctl answers differently. */
  readonly differs?: string;
  /** The same, for our server. */
  readonly differsOnOurs?: string;
  readonly status?: number;
}

/** Words are split at blanks, `''` is an empty word; quoting beyond that is not needed here. */
export function run(line: string, more: Omit<Command, 'args'> = {}): Command {
  return { args: line.split(' ').map((word) => (word === "''" ? '' : word)), ...more };
}

const FORMATS = ['simple', 'json', 'fields'];
const TABLE_FORMATS = [...FORMATS, 'table'];

export function inFormats(formats: readonly string[], line: string): Command[] {
  return formats.map((format) => run(`${line} -w ${format}`));
}

const writes: Command[] = [
  run('put foo bar'),
  run('put foo bar2'),
  run('put foo bar3 --prev-kv'),
  run('put foo bar4 --prev-kv -w json'),
  run('put foo bar5 --prev-kv -w fields'),
  run('put foo1 one'),
  run('put foo2 two'),
  run('put foo3 three'),
  run('put zoo z'),
  run("put empty ''"),
  run('put fromstdin', { input: 'several\nlines\n' }),
  run('put foo --ignore-value'),
  run('put missing --ignore-value', { status: 1 }),
  run('put foo x --ignore-lease'),
  run('put foo x --lease=77', { status: 1 }),
  run("put '' x", { status: 1 }),
  run('put foo x --max-request-bytes=4', { status: 1 }),
  run('get foo --max-request-bytes=4', { status: 1 }),
];

const gets: Command[] = [
  ...inFormats(FORMATS, 'get foo'),
  ...inFormats(FORMATS, 'get foo --prefix'),
  ...inFormats(FORMATS, 'get nothing'),
  run('get foo --hex'),
  run('get foo --hex -w json'),
  run('get foo --hex -w fields'),
  run('get foo foo3'),
  run('get foo2 --from-key'),
  run("get '' --prefix"),
  run("get '' --from-key --keys-only"),
  run('get foo --prefix --keys-only'),
  run('get foo --prefix --keys-only -w json'),
  run('get foo --prefix --count-only -w fields'),
  run('get foo --prefix --count-only -w json', { status: 128 }),
  run('get foo --prefix --print-value-only'),
  run('get foo --prefix --limit=2 -w json'),
  run('get foo --prefix --limit=9 -w json'),
  run('get foo --rev=2'),
  run('get foo --rev=3 -w json'),
  run('get foo --rev=9999', { status: 1 }),
  run('get foo --consistency=s'),
  run('get foo --consistency=l'),
  run('get foo --prefix --order=DESCEND'),
  run('get foo --prefix --order=ASCEND'),
  ...['CREATE', 'KEY', 'MODIFY', 'VALUE', 'VERSION'].flatMap((field) => [
    run(`get foo --prefix --sort-by=${field} --order=ASCEND`),
    run(`get foo --prefix --sort-by=${field} --order=DESCEND`),
    run(`get foo --prefix --sort-by=${field}`),
  ]),
  run('get foo --prefix --min-mod-rev=4'),
  run('get foo --prefix --max-mod-rev=8'),
  run('get foo --prefix --min-create-rev=3 --max-create-rev=9'),
  run('get foo --prefix --stream'),
  run('get foo --prefix --stream --limit=2 -w json'),
  run('get foo --prefix --stream --order=DESCEND', { status: 1, differsOnOurs: 'D5' }),
];

const deletes: Command[] = [
  run('put d1 1'),
  run('put d2 2'),
  run('put d3 3'),
  run('put d4 4'),
  run('put d5 5'),
  run('del nothing'),
  run('del nothing -w json'),
  run('del d1'),
  run('del d2 --prev-kv'),
  run('del d3 --prev-kv -w json'),
  run('del d4 --prev-kv -w fields'),
  run('del d --prefix'),
  run('del zoo --from-key'),
  run("del ''", { status: 1 }),
];

const transactions: Command[] = [
  run('txn', { input: 'value("foo1") = "one"\n\nput t1 yes\nget foo1\n\nput t1 no\n\n' }),
  run('txn', { input: 'value("foo1") = "two"\n\nput t1 yes\n\nput t1 no\nget t1\n\n' }),
  run('txn -w json', { input: 'mod("foo1") > "1"\n\nget foo --prefix\ndel t1\n\n\n\n' }),
  run('txn -w fields', { input: 'create("none") = "0"\n\nput t2 2\nget t2\n\n\n\n' }),
  run('txn', { input: 'version("foo") > "3"\nversion("none") = "0"\n\ndel t2 --prev-kv\n\n\n\n' }),
  run('txn', { input: '\nput a 1\nput a 2\n\n\n', status: 1 }),
  run('txn', { input: '\n\n\n' }),
];

const maintenance: Command[] = [
  ...inFormats(TABLE_FORMATS, 'member list'),
  run('member list --hex -w json'),
  ...inFormats(TABLE_FORMATS, 'endpoint status'),
  ...inFormats(TABLE_FORMATS, 'endpoint health'),
  ...inFormats(TABLE_FORMATS, 'endpoint hashkv'),
  run('endpoint status --cluster'),
  run('endpoint health --cluster'),
  run('endpoint hashkv --rev=5'),
  ...inFormats(FORMATS, 'alarm list'),
  run('alarm disarm'),
  run('compaction 5'),
  run('compaction 5', { status: 1 }),
  run('compaction 99999', { status: 1 }),
  run('compaction 8 --physical'),
  run('compaction abc', { status: 1, differs: 'C9' }),
  run('get foo --rev=3', { status: 1 }),
  run('get foo --prefix -w json'),
  run('endpoint hashkv -w json'),
];

/**
 * Ids cannot be chosen here: a command that needs one takes it from the list. They are in the
 * hashes from then on, so these come last.
 */
const leases: Command[] = [
  run('lease list'),
  ...inFormats(FORMATS, 'lease grant 600'),
  run('lease grant 9000000001', { status: 1 }),
  run('lease grant abc', { status: 128, differs: 'C9' }),
  ...inFormats(FORMATS, 'lease list'),
  ...inFormats(FORMATS, 'lease timetolive $lease'),
  run('put leased-b 1 --lease=$lease'),
  run('put leased-a 2 --lease=$lease'),
  run('get leased-a -w json'),
  run('put leased-a 3 --ignore-lease'),
  ...inFormats(FORMATS, 'lease timetolive $lease --keys'),
  ...inFormats(FORMATS, 'lease keep-alive $lease --once'),
  run('lease keep-alive 77 --once', { status: 2 }),
  run('lease timetolive 77'),
  run('lease timetolive 77 --keys -w json'),
  run('lease revoke 77', { status: 1 }),
  run('lease revoke $lease'),
  run('get leased --prefix'),
  run('lease revoke $lease -w json'),
  run('lease revoke $lease -w fields'),
  run('lease list'),
];

const upkeep: Command[] = [
  run('defrag'),
  run('defrag --cluster'),
  run('alarm list -w json'),
  run('alarm disarm -w json'),
  run('move-leader 77', { status: 1 }),
  run('downgrade validate 3.6'),
  run('downgrade validate 3.5', { status: 1 }),
];

const administration: Command[] = [
  run('auth status'),
  run('user list'),
  run('role list'),
  run('user get nobody', { status: 1 }),
  run('role add r1'),
  run('role grant-permission r1 readwrite k --prefix=true'),
  run('role get r1'),
  run('user add u1:pw'),
  run('user grant-role u1 r1'),
  run('user get u1 --detail'),
  run('user delete u1'),
  run('role delete r1'),
];

/** What the keys of one member need. */
export const KEY_COMMANDS: readonly Command[] = [
  ...writes,
  ...gets,
  ...deletes,
  ...transactions,
  ...maintenance,
  ...leases,
];

/** Defragmentation, alarms, leadership and versions. */
export const UPKEEP_COMMANDS: readonly Command[] = upkeep;

/** Users and roles. */
export const ADMINISTRATION_COMMANDS: readonly Command[] = administration;
