// The command lines that our-etcdutl.test.ts runs with both binaries, each in a folder of its own
// with the same files, in this order: some build on what those before them left.
//
//   s.db        a snapshot of the real server        cut.db, pages.db   without its end
//   h.db        the same                             altered.db         one bit changed
//   member/     a data directory whose server ended  garbage, empty, short

import { type Command, inFormats, run } from './etcdctl-commands.js';

const FORMATS = ['simple', 'json', 'fields', 'table'];

const HELP_OF = [
  ...['snapshot', 'snapshot status', 'snapshot restore', 'hashkv', 'defrag', 'migrate', 'version'],
  ...['completion', 'help'],
];

const about: Command[] = [
  { args: [] },
  run('help'),
  run('--help'),
  ...HELP_OF.map((name) => run(`${name} --help`)),
  run('help snapshot restore'),
  run('help nope', { differs: 'U1' }),
  run('snapshot'),
  run('snap bogus', { differs: 'U7' }),
  run('defrag --datadir d', { status: 1, differs: 'U8' }),
  run('version'),
  run('vers -w json'),
  run('completion bash', { differs: 'U2' }),
];

const mistakes: Command[] = [
  run('nope', { status: 1 }),
  run('h', { status: 1 }),
  run('options', { status: 1 }),
  run('backup --data-dir x', { status: 1, differs: 'U6' }),
  run('--version', { status: 1 }),
  run('--timeout 5 version', { status: 1 }),
  run('hashkv', { status: 1 }),
  run('hashkv a b', { status: 1 }),
  run('hashkv -x a', { status: 1 }),
  run('hashkv a --rev x', { status: 1 }),
  run('defrag', { status: 1 }),
  run('defrag --bogus', { status: 1 }),
  run('migrate', { status: 1 }),
  run('migrate --data-dir x', { status: 1 }),
  run('completion', { status: 1 }),
  run('completion foo', { status: 1 }),
  run('snapshot status', { status: 128 }),
  run('snapshot status a b', { status: 128 }),
  run('snapshot status nofile', { status: 1 }),
  run('snapshot restore', { status: 128 }),
  run('snapshot restore s.db --bump-revision 5', { status: 128 }),
  run('snapshot restore s.db --mark-compacted', { status: 128 }),
  run('snapshot restore s.db --bump-revision=-1', { status: 1 }),
];

const reading: Command[] = [
  ...inFormats(FORMATS, 'snapshot status s.db'),
  ...inFormats(['protobuf', 'bogus'], 'snapshot status s.db').map((one) => ({ ...one, status: 4 })),
  run('snapshot status member/member/snap/db'),
  run('snapshot status garbage', { status: 1 }),
  run('snapshot status empty', { status: 1, differs: 'U3' }),
  run('snapshot status altered.db', { differs: 'U4' }),
  ...inFormats(FORMATS, 'hashkv h.db'),
  ...inFormats(['protobuf', 'bogus'], 'hashkv h.db').map((one) => ({ ...one, status: 4 })),
  run('hashkv h.db --rev 12'),
  run('hashkv h.db --rev 3', { status: 1 }),
  run('hashkv h.db --rev 999', { status: 1 }),
  run('hashkv h.db --rev=-1', { differs: 'U5' }),
  run('hashkv nofile', { status: 1 }),
  run("hashkv ''", { status: 1 }),
  run('hashkv nofile -w bogus', { status: 4 }),
  run('hashkv member/member/snap/db'),
];

const CLUSTER = 'a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3';

const restoring: Command[] = [
  run('snapshot restore s.db --data-dir r0', { differs: 'U10' }),
  run('snapshot restore s.db --data-dir r1 --bump-revision 0'),
  run('snapshot restore s.db --data-dir r1', { status: 1 }),
  run('snapshot restore s.db --bump-revision 0'),
  run('snapshot restore s.db --data-dir r2 --wal-dir w2 --bump-revision 0'),
  run('snapshot restore s.db --data-dir r3 --wal-dir w2', { status: 1 }),
  run('snapshot restore s.db --data-dir r3 --bump-revision 1000 --mark-compacted'),
  run(
    `snapshot restore s.db --data-dir r4 --bump-revision 0 --name b --initial-cluster ${CLUSTER} --initial-cluster-token t --initial-advertise-peer-urls http://127.0.0.1:2`,
    { env: { ETCD_VERIFY: 'all' } },
  ),
  run('snapshot restore s.db --data-dir n --name x', { status: 1 }),
  run(`snapshot restore s.db --data-dir n --name a --initial-cluster ${CLUSTER}`, { status: 1 }),
  run('snapshot restore s.db --data-dir n --initial-advertise-peer-urls bogus', { status: 1 }),
  run('snapshot restore s.db --data-dir n --initial-cluster default=bogus', { status: 1 }),
  run(
    'snapshot restore s.db --data-dir n --initial-cluster default=http://localhost:2380,b=http://localhost:2380',
    { status: 1 },
  ),
  run('snapshot restore nofile --data-dir n', { status: 1 }),
  run('snapshot restore short --data-dir n', { status: 1 }),
  run('snapshot restore pages.db --data-dir n1', { status: 1 }),
  run('snapshot restore cut.db --data-dir n2', { status: 1 }),
  run('snapshot restore altered.db --data-dir n3', { status: 1 }),
  run('snapshot restore member/member/snap/db --data-dir n4', { status: 1 }),
  run('snapshot restore member/member/snap/db --data-dir r5 --skip-hash-check --bump-revision 0'),
  run('snapshot restore s.db --data-dir r6 --skip-hash-check --bump-revision 0'),
];

const migrating: Command[] = [
  ...['3.7', '3.6', '3.5', '3.05', '3.6', '3.7'].map((version) =>
    run(`migrate --data-dir r1 --target-version ${version}`),
  ),
  run('migrate --data-dir r1 --target-version 3.8', { status: 1 }),
  run('migrate --data-dir r1 --target-version 4.0', { status: 1 }),
  run('migrate --data-dir r1 --target-version 3.6.0', { status: 128 }),
  run('migrate --data-dir r1 --target-version 3.a', { status: 128 }),
  run('migrate --data-dir r1 --target-version 3.4', { status: 128 }),
  run('migrate --data-dir nodir --target-version 3.6', { status: 1 }),
  run('migrate --data-dir member --target-version 3.5'),
  run('migrate --data-dir member --target-version 3.8 --force'),
  run('migrate --data-dir member --target-version 3.7', { status: 1 }),
  run('migrate --data-dir r2 --target-version 3.6', { status: 1 }),
  run('migrate --data-dir r5 --target-version 3.6 --timeout 1s'),
];

const defragmenting: Command[] = [
  run('defrag --data-dir r6'),
  run('defrag x --data-dir r6', { differs: 'U9' }),
  run('hashkv r6/member/snap/db'),
  run('defrag --data-dir nodir', { status: 1 }),
];

export const ETCDUTL_COMMANDS = [
  ...[...about, ...mistakes, ...reading],
  ...[...restoring, ...migrating, ...defragmenting],
];
