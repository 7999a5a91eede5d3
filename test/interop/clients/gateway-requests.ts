// Requests for the JSON gateway, in the order in which they are sent: each server sees them all, so
// each answer depends on those before. `gateway.slow.test.ts` sends them to the real one and to ours.

export interface GatewayRequest {
  /** Below /v3/, or from the root on. */
  readonly path: string;
  readonly body: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Lines of an answer that does not end by itself. */
  readonly lines?: number;
  /** Row of test/interop/differences.yaml. */
  readonly differs?: string;
}

type Options = Omit<GatewayRequest, 'path' | 'body'>;

function post(path: string, body: object | string = '', options: Options = {}): GatewayRequest {
  return { path, body: typeof body === 'string' ? body : JSON.stringify(body), ...options };
}

/** Bytes as JSON has them. */
const b = (text: string): string => Buffer.from(text, 'latin1').toString('base64');

const KEYS: readonly GatewayRequest[] = [
  post('kv/range', { key: b('a') }),
  post('kv/put', { key: b('a'), value: b('1') }),
  post('kv/put', { key: b('a'), value: b('2'), prev_kv: true }),
  post('kv/put', { key: b('a'), value: b('3'), prevKv: true }),
  post('kv/put', { key: b('b'), value: b('<&>\u00ff') }),
  post('kv/put', { key: b('c') }),
  post('kv/put', { key: b('a'), ignore_value: true, prev_kv: true }),
  post('kv/put', { key: b('a'), ignore_lease: true, value: b('4') }),
  post('kv/put', { key: b('none'), ignore_value: true }),
  post('kv/put', { key: b('a'), ignore_value: true, value: b('1') }),
  post('kv/put', { value: b('1') }),
  post('kv/put', { key: b('a'), lease: '99' }),
  post('kv/range', { key: b('a') }),
  post('kv/range', { key: b('a'), range_end: b('d') }),
  post('kv/range', { key: b('a'), rangeEnd: b('d'), limit: '2' }),
  post('kv/range', { key: b('a'), range_end: b('d'), limit: 2, sort_order: 'DESCEND' }),
  post('kv/range', { key: b('a'), range_end: b('d'), sort_order: 2, sort_target: 'VALUE' }),
  post('kv/range', { key: b('a'), range_end: b('d'), sort_order: 'UP', sort_target: 'MOD' }),
  post('kv/range', { key: b('a'), range_end: b('d'), sort_order: 7 }),
  post('kv/range', { key: b('a'), range_end: b('d'), count_only: true }),
  post('kv/range', { key: b('a'), range_end: b('d'), keys_only: true }),
  post('kv/range', { key: 'AA', range_end: 'AA' }),
  post('kv/range', { key: b('a'), revision: '3' }),
  post('kv/range', { key: b('a'), revision: 3.0, serializable: true }),
  post('kv/range', '{"key":"YQ==","revision":"2e0"}'),
  post('kv/range', { key: b('a'), revision: '9999' }),
  post('kv/range', { key: b('a'), min_mod_revision: '9223372036854775807' }),
  post('kv/range', { key: b('a'), range_end: b('d'), max_create_revision: 4 }),
  post('kv/range', { key: null }),
  post('kv/range'),
  post('kv/range', '  '),
  post('kv/range', { key: b('a'), unknown: { deep: [1, '}', null] } }),
  post('kv/range', `{"key":"YQ=="} and what follows`),
  post('kv/range', `\n\t {"key":"\\u0059Q=="}`),
  post('kv/deleterange', { key: b('c'), prev_kv: true }),
  post('kv/deleterange', { key: b('c') }),
  post('kv/deleterange', {}),
  post('kv/put', { key: b('d1'), value: b('x') }),
  post('kv/put', { key: b('d2'), value: b('y') }),
  post('kv/deleterange', { key: b('d'), range_end: b('e'), prev_kv: true }),
];

const compare = (target: string, result: string, more: object): object => {
  return { key: b('a'), target, result, ...more };
};
const put = (key: string, value: string): object => {
  return { request_put: { key: b(key), value: b(value) } };
};
const range = (key: string): object => ({ requestRange: { key: b(key) } });
const nested = (levels: number): string =>
  `${'{"success":[{"request_txn":'.repeat(levels)}{}${'}]}'.repeat(levels)}`;

const TRANSACTIONS: readonly GatewayRequest[] = [
  post('kv/txn'),
  post('kv/txn', { success: [range('a'), put('t', '1'), range('t')] }),
  post('kv/txn', {
    compare: [compare('VALUE', 'EQUAL', { value: b('4') })],
    success: [put('t', '2'), { request_delete_range: { key: b('b'), prev_kv: true } }],
    failure: [range('a')],
  }),
  post('kv/txn', {
    compare: [compare('VERSION', 'GREATER', { version: '100' })],
    success: [range('a')],
    failure: [range('t'), { request_txn: { success: [range('a')] } }],
  }),
  post('kv/txn', { compare: [compare('CREATE', 'NOT_EQUAL', { createRevision: 0 })] }),
  post('kv/txn', { compare: [compare('MOD', 'LESS', { mod_revision: '99' })] }),
  post('kv/txn', { compare: [compare('LEASE', 'EQUAL', { lease: '0' })], success: [{}] }),
  post('kv/txn', { compare: [compare('MOD', 'EQUAL', { mod_revision: 1, version: 1 })] }),
  post('kv/txn', { success: [{ request_put: { key: b('q') }, request_range: {} }] }),
  post('kv/txn', { success: [put('one', '1'), put('one', '2')] }),
  post('kv/txn', { success: Array(129).fill(range('a')) }),
  post('kv/txn', { success: {} }),
  post('kv/txn', { success: [null] }),
  post('kv/txn', nested(3)),
  post('kv/txn', nested(100)),
  post('kv/txn', nested(3000), { differs: 'G1' }),
  post('kv/txn', `{"x":${'['.repeat(9_998)}${']'.repeat(9_998)}}`),
  post('kv/txn', `{"x":${'['.repeat(10_001)}`),
  post('kv/compaction', { revision: '5' }),
  post('kv/compaction', { revision: '5', physical: true }),
  post('kv/compaction', { revision: '5000' }),
  post('kv/range', { key: b('a'), revision: '2' }),
];

const LEASES: readonly GatewayRequest[] = [
  post('lease/grant', { ID: '77', TTL: '100' }),
  post('lease/grant', { ID: 77, TTL: 100 }),
  post('lease/grant', { ID: '-5', TTL: 100 }),
  post('lease/grant', { ID: '78', TTL: '9999999999999' }),
  post('kv/put', { key: b('l1'), value: b('1'), lease: '77' }),
  post('kv/put', { key: b('l2'), value: b('2'), lease: 77 }),
  post('kv/range', { key: b('l1') }),
  post('kv/deleterange', { key: b('l2') }),
  post('lease/timetolive', { ID: '77', keys: true }),
  post('kv/lease/timetolive', { ID: '77' }),
  post('lease/timetolive', { ID: '5' }),
  post('lease/leases'),
  post('kv/lease/leases', {}),
  post('lease/keepalive', { ID: '77' }),
  post('lease/keepalive', '{"ID":"77"}{"ID":"5"}\n{"ID":-5}'),
  post('lease/keepalive', { ID: 'x' }, { differs: 'G2' }),
  post('lease/keepalive', '', { differs: 'G3' }),
  post('lease/revoke', { ID: '77' }),
  post('kv/lease/revoke', { ID: '77' }),
  post('kv/range', { key: b('l1') }),
];

const WATCHES: readonly GatewayRequest[] = [
  post('watch', { create_request: { key: b('w') } }, { lines: 1 }),
  post('watch', { createRequest: { key: b('a'), start_revision: '8' } }, { lines: 2 }),
  post('watch', { create_request: { key: b('a'), start_revision: '2' } }, { lines: 2 }),
  post(
    'watch',
    { create_request: { key: b('b'), start_revision: 6, prev_kv: true } },
    { lines: 2 },
  ),
  post('watch', { create_request: { key: b('z'), range_end: b('a') } }, { lines: 1 }),
  post('watch', { create_request: { key: b('a'), start_revision: '-1' } }, { lines: 1 }),
  post(
    'watch',
    '{"create_request":{"key":"YQ==","watch_id":7}}{"create_request":{"watch_id":"7"}}',
    { lines: 2 },
  ),
  post('watch', '{"create_request":{}}{"cancel_request":{"watch_id":"0"}}', { lines: 2 }),
];

const CLUSTER: readonly GatewayRequest[] = [
  post('cluster/member/list'),
  post('cluster/member/list', { linearizable: true }),
  post('cluster/member/add', { peerURLs: ['http://127.0.0.1:1'], isLearner: true }),
  post('cluster/member/add', { peer_urls: ['http://127.0.0.1:1'] }),
  post('cluster/member/add', { peerURLs: 'http://127.0.0.1:1' }),
  post('cluster/member/update', { ID: '5', peerURLs: ['http://127.0.0.1:2'] }),
  post('cluster/member/promote', { ID: '5' }),
  post('cluster/member/remove', { ID: '5' }),
  post('cluster/member/remove', { ID: '18446744073709551616' }),
  post('maintenance/status'),
  post('maintenance/alarm', { action: 'GET' }),
  post('maintenance/alarm', { action: 'ACTIVATE', memberID: '5', alarm: 'NOSPACE' }),
  post('maintenance/alarm', { memberID: '5', alarm: 'NOSPACE' }),
  post('kv/put', { key: b('a'), value: b('full') }),
  post('maintenance/alarm', { action: 2, memberID: 5, alarm: 1 }),
  post('maintenance/defragment'),
  post('maintenance/hash'),
  post('maintenance/hashkv', { revision: '6' }),
  post('maintenance/hashkv', { revision: '600' }),
  post('maintenance/transfer-leadership', { targetID: '5' }),
  post('maintenance/downgrade', { action: 'VALIDATE', version: '3.6.0' }),
  post('maintenance/downgrade', { action: 'VALIDATE', version: 'three' }),
  post('maintenance/downgrade', { action: 'CANCEL' }),
  post('maintenance/snapshot', '{'),
  post('maintenance/snapshot', '[]'),
];

const LOCKS: readonly GatewayRequest[] = [
  post('lease/grant', { ID: '70', TTL: '100' }),
  post('lock/lock', { name: b('door'), lease: '70' }),
  post('lock/lock', { name: b('door'), lease: '71' }, { differs: 'G4' }),
  post('lock/unlock', { key: b('door/46') }),
  post('election/leader', { name: b('chair') }),
  post('election/campaign', { name: b('chair'), lease: '70', value: b('me') }),
  post('election/leader', { name: b('chair') }),
  post('election/observe', { name: b('chair') }, { lines: 1 }),
  post('election/proclaim', { leader: { name: b('chair') } }, { differs: 'G4' }),
  post('election/resign', {
    leader: { name: b('chair'), key: b('chair/46'), rev: '1', lease: '70' },
  }),
  post('lock/lock', '"door"'),
];

const MISTAKES: readonly GatewayRequest[] = [
  ...['{', '{"key"', '{key:1}', '{"key":}', '[]', '"a"', '1', 'null', 'nul', 'x', '{"key":"YQ=="'],
  '{"key":"!!!"}',
  '{"key":"YQ="}',
  '{"key":1}',
  '{"key":["YQ=="]}',
  '{"key":"YQ==","key":"YQ=="}',
  '{"range_end":"YQ==",\n"rangeEnd":"YQ=="}',
  '{"key":"YQ==","limit":"abc"}',
  '{"key":"YQ==","limit":1.5}',
  '{"key":"YQ==","limit":9223372036854775808}',
  '{"key":"YQ==","countOnly":"true"}',
  '{"key":"YQ==","sort_order":true}',
  '{"key":"a\nb"}',
  '{"key":"\\q"}',
  '{"x":"\\ud800 "}',
].map((body) => post('kv/range', body));

const OTHER: readonly GatewayRequest[] = [
  ...['GET', 'PUT', 'DELETE', 'PATCH', 'HEAD', 'BREW'].map((method) =>
    post('kv/range', '', { method }),
  ),
  post('kv/range', '', { method: 'OPTIONS' }),
  post('nope', '', { method: 'OPTIONS' }),
  post('nope', '{'),
  post('kv/range/', '{'),
  post('kv/Range', '{'),
  post('kv'),
  post('/v3'),
  post('/v3/'),
  post('/v3//kv/range', { key: b('a') }),
  post('/v3/kv/./range?x=1', { key: b('a') }),
  post('/v3beta/kv/range', { key: b('a') }),
  post('/v3alpha/kv/range', { key: b('a') }),
  post('kv/range?key=YQ==', {}),
  post('kv%2F%72ange', { key: b('a') }),
  post('kv/rangestream', { key: b('a') }, { differs: 'G6' }),
  post('kv/range', { key: b('a') }, { headers: { 'Content-Type': 'text/plain' } }),
  post('kv/range', { key: b('a') }, { headers: { Accept: 'text/html' } }),
  post('kv/range', { key: b('a') }, { headers: { TE: 'trailers' } }),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Timeout': '1n' } }),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Timeout': '0S' } }),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Timeout': '-1S' } }),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Timeout': '10S' } }),
  post('kv/range', '{', { headers: { 'Grpc-Timeout': 'zz' } }),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Metadata-Hasleader': 'true' } }),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Metadata-X-Bin': 'AAA' } }),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Metadata-X-Bin': 'A*' } }),
  post('kv/range', { key: b('a') }, { headers: { Origin: 'http://elsewhere.example' } }),
];

/** From here on nobody gets anything without a token. */
const USERS: readonly GatewayRequest[] = [
  post('auth/status'),
  post('auth/enable'),
  post('auth/authenticate', { name: 'root', password: 'r' }),
  post('auth/role/add', { name: 'root' }),
  post('auth/role/add', { name: 'reader' }),
  post('auth/role/add', { name: 'reader' }),
  post('auth/role/grant', {
    name: 'reader',
    perm: { permType: 'READWRITE', key: b('a'), range_end: b('b') },
  }),
  post('auth/role/get', { role: 'reader' }),
  post('auth/role/get', { role: 'nobody' }),
  post('auth/role/list'),
  post('auth/user/add', { name: 'root', password: 'r' }),
  post('auth/user/add', { name: 'ann <&>', password: 'a' }),
  post('auth/user/add', { password: 'a' }),
  post('auth/user/add', { name: 'cert', options: { no_password: true } }),
  post('auth/user/grant', { user: 'root', role: 'root' }),
  post('auth/user/grant', { user: 'ann <&>', role: 'reader' }),
  post('auth/user/get', { name: 'ann <&>' }),
  post('auth/user/list'),
  post('auth/user/changepw', { name: 'cert', password: 'c' }),
  post('auth/user/revoke', { name: 'root', role: 'reader' }),
  post('auth/role/revoke', { role: 'reader', key: b('x') }),
  post('auth/user/delete', { name: 'cert' }),
  post('auth/enable'),
];

const withToken = (token: string, more = {}): Options => {
  return { headers: { Authorization: token, ...more } };
};
const ANN = withToken('ANN');

/** `ROOT` and `ANN` stand for the tokens of these two. */
const ACCESS: readonly GatewayRequest[] = [
  post('auth/authenticate', { name: 'root', password: 'wrong' }),
  post('auth/authenticate', {}),
  post('auth/status', '', withToken('ROOT')),
  post('kv/range', { key: b('a') }),
  post('kv/range', { key: b('a') }, withToken('nonsense')),
  post('kv/range', { key: b('a') }, ANN),
  post('kv/range', { key: b('a') }, withToken('Bearer ANN')),
  post('kv/range', { key: b('a') }, { headers: { 'Grpc-Metadata-Token': 'ANN' } }),
  post('kv/range', { key: b('b') }, ANN),
  post('kv/put', { key: b('b') }, ANN),
  post('auth/user/list', '', ANN),
  post('watch', { create_request: { key: b('a') } }, { ...ANN, lines: 1 }),
  post('watch', { create_request: { key: b('b') } }, { ...ANN, lines: 1 }),
  post('watch', { create_request: { key: b('a') } }, { lines: 1 }),
  post('lease/keepalive', { ID: '70' }),
  post('maintenance/snapshot'),
  post('maintenance/snapshot', '', ANN),
  post('auth/disable', '', ANN),
  post('auth/role/delete', { role: 'reader' }, withToken('ROOT')),
  post('auth/disable', '', withToken('ROOT')),
  post('kv/range', { key: b('a') }),
];

/** What stands before the tokens are fetched, and behind. */
export const BEFORE_LOGIN: readonly GatewayRequest[] = [
  ...[KEYS, TRANSACTIONS, LEASES, WATCHES, CLUSTER, LOCKS, MISTAKES, OTHER, USERS].flat(),
];
export const AFTER_LOGIN = ACCESS;
