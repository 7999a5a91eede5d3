// Requests to the peer port that are wrong, or only look it, with what the server says: one table
// for the built server alone (peer-port.test.ts) and for it beside the real one (test/interop).
//
// The server is a cluster of one that has removed a member and taken in a learner that never came.

import assert from 'node:assert/strict';
import net from 'node:net';
import {
  decodeMemberAddResponse,
  encodeMemberAddRequest,
  encodeMemberRemoveRequest,
  newMemberAddRequest,
  newMemberRemoveRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import {
  encodeMessage,
  type Message,
  MessageType,
  newConfState,
  newMessage,
  newSnapshot,
  newSnapshotMetadata,
} from '../../../src/wire/gen/raftpb.js';
import { GrpcConnection } from './grpc-call.js';
import type { MemberProcess } from '../member-process.js';

/** Who is who at the server that is asked, in hex as they travel. */
export interface Ids {
  readonly cluster: string;
  readonly local: string;
  readonly learner: string;
  readonly removed: string;
}

export interface PeerRequest {
  readonly name: string;
  readonly request: (ids: Ids) => Buffer;
  /** Status and words of the answer. */
  readonly says: string;
  /** What the real server says where ours is better; undefined: the same. */
  readonly realSays?: string;
}

export interface PeerAnswer {
  /** `412 incompatible version`; '' when the connection was closed without an answer. */
  readonly says: string;
  /** Without those that say when, and how the body is framed. */
  readonly headers: readonly string[];
}

const STRANGER = 'abc123';
const CUT = '';

type Headers = Readonly<Record<string, string | undefined>>;

function senderHeaders(ids: Ids): Headers {
  return {
    'X-Server-From': ids.learner,
    'X-Server-Version': '3.7.3',
    'X-Min-Cluster-Version': '3.0.0',
    'X-Etcd-Cluster-Id': ids.cluster,
  };
}

function http(line: string, headers: Headers, body?: Uint8Array): Buffer {
  const length = body === undefined ? {} : { 'Content-Length': String(body.length) };
  const all = Object.entries({ Host: 'a', Connection: 'close', ...headers, ...length });
  const fields = all.filter(([, value]) => value !== undefined);
  const text = fields.map(([name, value]) => `${name}: ${value}\r\n`).join('');
  const head = Buffer.from(`${line} HTTP/1.1\r\n${text}\r\n`, 'latin1');
  return Buffer.concat([head, body ?? new Uint8Array(0)]);
}

/** POST /raft */
function posted(body: (ids: Ids) => Uint8Array, headers: Headers = {}): (ids: Ids) => Buffer {
  return (ids) => http('POST /raft', { ...senderHeaders(ids), ...headers }, body(ids));
}

function stream(
  path: string | ((ids: Ids) => string),
  headers: (ids: Ids) => Headers = () => ({}),
): (ids: Ids) => Buffer {
  return (ids) => {
    const target = typeof path === 'string' ? path : path(ids);
    const own = { ...senderHeaders(ids), 'X-Raft-To': ids.local, ...headers(ids) };
    return http(`GET /raft/stream/${target}`, own);
  };
}

function snapshot(body: (ids: Ids) => Uint8Array): (ids: Ids) => Buffer {
  return (ids) => http('POST /raft/snapshot', senderHeaders(ids), body(ids));
}

function get(target: string, body?: string, headers: Headers = {}): (ids: Ids) => Buffer {
  return () => http(`GET ${target}`, headers, body === undefined ? undefined : Buffer.from(body));
}

function promotion(who: (ids: Ids) => string): (ids: Ids) => Buffer {
  return (ids) => http(`POST /members/promote/${who(ids)}`, {}, Buffer.alloc(0));
}

/** From the learner to the server, if not told otherwise. */
function message(more: (ids: Ids) => Partial<Message> = () => ({})): (ids: Ids) => Uint8Array {
  return (ids) => {
    const ends = { from: idOf(ids.learner), to: idOf(ids.local) };
    const heartbeat = { type: MessageType.heartbeatResp, ...ends, term: 1 };
    return encodeMessage(newMessage({ ...heartbeat, ...more(ids) }));
  };
}

function withLength(body: Uint8Array, length = BigInt(body.length)): Uint8Array {
  const head = Buffer.alloc(8);
  head.writeBigUInt64BE(length);
  return Buffer.concat([head, body]);
}

function snapshotMessage(more: Partial<Message> = {}): (ids: Ids) => Uint8Array {
  const confState = newConfState({ voters: [1n] });
  const metadata = newSnapshotMetadata({ index: 1_000_000, term: 1, confState });
  const body = { type: MessageType.snap, snapshot: newSnapshot({ metadata }), ...more };
  return (ids) => withLength(message(() => body)(ids));
}

function idOf(hex: string): bigint {
  return BigInt(`0x${hex}`);
}

const LENGTH_OF_ALL = 2n ** 64n - 1n;

export const PEER_REQUESTS: readonly PeerRequest[] = [
  {
    name: 'a raft message that is good',
    request: posted(message()),
    says: '204 ',
  },
  {
    name: 'a raft message by GET',
    request: (ids) => http('GET /raft', senderHeaders(ids)),
    says: '405 Method Not Allowed',
  },
  {
    name: 'a sender of version 2.3',
    request: posted(message(), { 'X-Server-Version': '2.3.8' }),
    says: '412 incompatible version',
  },
  {
    name: 'a sender without a version',
    request: posted(message(), { 'X-Server-Version': undefined }),
    says: '412 incompatible version',
  },
  {
    name: 'a sender of a cluster that is too new',
    request: posted(message(), { 'X-Min-Cluster-Version': '3.8.0' }),
    says: '412 incompatible version',
  },
  {
    name: 'a version that is none',
    request: posted(message(), { 'X-Server-Version': 'new' }),
    says: '400 invalid version header',
    realSays: CUT,
  },
  {
    name: 'a sender of another cluster',
    request: posted(message(), { 'X-Etcd-Cluster-Id': '1234' }),
    says: '412 cluster ID mismatch',
  },
  {
    name: 'peer URLs that are none',
    request: posted(message(), { 'X-Server-From': STRANGER, 'X-Peerurls': 'nonsense' }),
    says: '400 invalid peer URL',
    realSays: CUT,
  },
  {
    name: 'a body that is no raft message',
    request: posted(() => Buffer.from([0xff, 0xff])),
    says: '400 error unmarshalling raft message',
  },
  {
    name: 'a raft message to somebody else',
    request: posted(message(() => ({ to: 4711n }))),
    says: '500 error processing raft message',
  },
  {
    name: 'a raft message of a removed member',
    request: posted(message((ids) => ({ from: idOf(ids.removed) }))),
    says: '500 error processing raft message',
  },
  {
    name: 'a raft message that claims to be our own',
    request: posted(message((ids) => ({ from: idOf(ids.local) }))),
    says: '500 error processing raft message',
    realSays: '204 ',
  },
  {
    name: 'a stream',
    request: stream((ids) => `message/${ids.learner}`),
    says: '200 ',
  },
  {
    name: 'a stream by POST',
    request: (ids) => http(`POST /raft/stream/message/${ids.learner}`, senderHeaders(ids)),
    says: '405 Method Not Allowed',
  },
  {
    name: 'a stream of an unknown kind',
    request: stream((ids) => `nope/${ids.learner}`),
    says: '404 invalid path',
  },
  {
    name: 'a stream for an id that is none',
    request: stream('message/nobody'),
    says: '404 invalid from',
  },
  {
    name: 'a stream for a removed member',
    request: stream((ids) => `msgapp/${ids.removed}`),
    says: '410 removed member',
  },
  {
    name: 'a stream for a stranger',
    request: stream(`msgapp/${STRANGER}`),
    says: '404 error sender not found',
  },
  {
    name: 'a stream from somebody else',
    request: stream(
      (ids) => `message/${ids.learner}`,
      () => ({ 'X-Raft-To': '1234' }),
    ),
    says: '412 to field mismatch',
  },
  {
    name: 'a stream of another cluster',
    request: stream(
      (ids) => `message/${ids.learner}`,
      () => ({ 'X-Etcd-Cluster-Id': '1234' }),
    ),
    says: '412 cluster ID mismatch',
  },
  {
    name: 'a snapshot of nothing',
    request: snapshot(() => Buffer.alloc(0)),
    says: '400 failed to decode raft message (EOF)',
  },
  {
    name: 'a snapshot that ends in its message',
    request: snapshot((ids) => snapshotMessage()(ids).subarray(0, 12)),
    says: '400 failed to decode raft message (unexpected EOF)',
  },
  {
    name: 'a snapshot with a message of 2^64-1 bytes',
    request: snapshot((ids) => withLength(message()(ids), LENGTH_OF_ALL)),
    says: '400 failed to decode raft message (rafthttp: error limit exceeded)',
  },
  {
    name: 'a snapshot with a message of another type',
    request: snapshot((ids) => withLength(message()(ids))),
    says: '400 wrong raft message type',
  },
  {
    name: 'a snapshot message without a snapshot',
    request: snapshot(snapshotMessage({ snapshot: undefined })),
    says: '400 wrong raft message type',
    realSays: CUT,
  },
  {
    name: 'a hash of the future',
    request: get('/members/hashkv', '{"revision":1000000}'),
    says: '400 mvcc: required revision is a future revision',
  },
  {
    name: 'a hash question that is no JSON',
    request: get('/members/hashkv', '{'),
    says: '400 error unmarshalling request',
  },
  {
    name: 'a hash question of another cluster',
    request: get('/members/hashkv', '{}', { 'X-Etcd-Cluster-Id': '1234' }),
    says: '412 cluster ID mismatch',
  },
  {
    name: 'a hash question',
    request: get('/members/hashkv', '{"revision":1}'),
    says: '200 {"header":{"revision":1},"hash":1084519789,"compact_revision":-1,"hash_revision":1}',
  },
  { name: 'the downgrade question', request: get('/downgrade/enabled'), says: '200 false' },
  {
    name: 'a promotion by GET',
    request: get('/members/promote/7'),
    says: '405 Method Not Allowed',
  },
  {
    name: 'a promotion of what is no number',
    request: promotion(() => 'xyz'),
    says: '404 member xyz not found in cluster',
  },
  {
    name: 'a promotion of a number too large',
    request: promotion(() => '18446744073709551616'),
    says: '404 member 18446744073709551616 not found in cluster',
  },
  {
    name: 'a promotion of a stranger',
    request: promotion(() => '7'),
    says: '404 membership: ID not found',
  },
  {
    name: 'a promotion of a removed member',
    request: promotion((ids) => `${idOf(ids.removed)}`),
    says: '404 membership: ID not found',
  },
  {
    name: 'a promotion of a voter',
    request: promotion((ids) => `${idOf(ids.local)}`),
    says: '412 membership: can only promote a learner member',
  },
  {
    name: 'a promotion of a learner that lags',
    request: promotion((ids) => `${idOf(ids.learner)}`),
    says: '412 etcdserver: can only promote a learner member which is in sync with leader',
  },
  { name: 'health on the peer port', request: get('/health'), says: '404 404 page not found' },
];

/** Removes a member and takes in a learner; says who is who. */
export async function prepareIds(member: MemberProcess): Promise<Ids> {
  const connection = new GrpcConnection(member.clientUrl);
  const removed = await addLearner(connection, 'http://127.0.0.1:9');
  const remove = encodeMemberRemoveRequest(newMemberRemoveRequest({ id: removed.added }));
  const gone = await connection.unary('/etcdserverpb.Cluster/MemberRemove', remove);
  assert.equal(gone.code, 0, gone.message);
  const learner = await addLearner(connection, 'http://127.0.0.1:10');
  connection.close();
  const [cluster = '', local = ''] = [learner.cluster, learner.local].map(hexOf);
  return { cluster, local, removed: hexOf(removed.added), learner: hexOf(learner.added) };
}

async function addLearner(
  connection: GrpcConnection,
  url: string,
): Promise<{ readonly added: bigint; readonly cluster: bigint; readonly local: bigint }> {
  const request = encodeMemberAddRequest(newMemberAddRequest({ peerUrls: [url], isLearner: true }));
  const answer = await connection.unary('/etcdserverpb.Cluster/MemberAdd', request);
  assert.equal(answer.code, 0, answer.message);
  const { header, member } = decodeMemberAddResponse(answer.messages[0] ?? assert.fail());
  const { clusterId = 0n, memberId = 0n } = header ?? {};
  return { added: member?.id ?? 0n, cluster: clusterId, local: memberId };
}

function hexOf(id: bigint): string {
  return id.toString(16);
}

/**
 * Sends the request; the head is enough of a stream that never ends. The real server may keep a
 * connection open for 5 s after its answer, which nobody waits for.
 */
export async function askPeerPort(port: number, request: Buffer): Promise<PeerAnswer> {
  return parseAnswer(await exchange(port, request, isComplete));
}

/** Returns what the server sends until it closes the connection, or until `isEnough`. */
export function exchange(
  port: number,
  request: Buffer | string,
  isEnough = (_text: string) => false,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = net.connect({ host: '127.0.0.1', port });
    let text = '';
    const timer = setTimeout(() => {
      socket.destroy();
      reject(new Error(`the connection stays open; it said ${JSON.stringify(text)}`));
    }, 15_000);
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString('latin1');
      if (isEnough(text)) socket.destroy();
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(timer);
      resolve(text);
    });
    socket.write(request, 'latin1');
  });
}

function isComplete(text: string): boolean {
  const end = text.indexOf('\r\n\r\n');
  if (end < 0) return false;
  const head = text.slice(0, end);
  if (/^HTTP\/1\.1 204/.test(head)) return true;
  const length = /content-length: (\d+)/i.exec(head)?.[1];
  if (length !== undefined) return text.length >= end + 4 + Number(length);
  return /^HTTP\/1\.1 200/.test(head) || text.endsWith('\r\n0\r\n\r\n');
}

const FRAMING = /^(date|content-length|transfer-encoding|connection): /i;

function parseAnswer(text: string): PeerAnswer {
  const end = text.indexOf('\r\n\r\n');
  const [first = '', ...headers] = text.slice(0, Math.max(0, end)).split('\r\n');
  const status = first.split(' ')[1];
  if (status === undefined) return { says: '', headers: [] };
  const isChunked = headers.some((line) => /^transfer-encoding: chunked/i.test(line));
  const body = text.slice(end + 4);
  const words = isChunked ? unchunked(body) : body;
  const kept = headers.filter((line) => !FRAMING.test(line)).sort();
  return { says: `${status} ${status === '200' && isChunked ? '' : words.trim()}`, headers: kept };
}

function unchunked(body: string): string {
  const size = Number.parseInt(body, 16);
  const start = body.indexOf('\r\n') + 2;
  return size > 0 ? body.slice(start, start + size) : '';
}
