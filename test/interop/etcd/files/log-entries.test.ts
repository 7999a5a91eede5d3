// What we let into the log, Go can read. A Go member panics on an entry that it cannot decode, and
// on every start again, so one such request would end a mixed cluster.
//
// Broken requests go to every method of a running member as a client would send them. What the
// method's checks let through is wrapped by the server's own proposals; the bytes that raft and the
// log would get are judged by Go's decoder. None may be refused.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { registerMethods } from '../../../../src/api/services.js';
import { GrpcMethods, type UnaryRun } from '../../../../src/rpc/server-call.js';
import { Proposals } from '../../../../src/server/requests/propose.js';
import { Errors } from '../../../../src/base/errors.js';
import { RequestIds } from '../../../../src/server/state/request-ids.js';
import type { Server } from '../../../../src/server/server.js';
import { DirectCall } from '../../../../src/sim/world/direct-call.js';
import {
  newParsedRecord,
  parseRecord,
  RecordEncoder,
} from '../../../../src/storage/wal/wal-record.js';
import type { MessageDescription } from '../../../../src/wire/description.js';
import {
  decodeInternalRaftRequest,
  encodeDeleteRangeRequest,
  encodePutRequest,
  encodeTxnRequest,
  InternalRaftRequestDescription,
} from '../../../../src/wire/gen/etcdserverpb.js';
import { decodeEntry, encodeEntry, newEntry } from '../../../../src/wire/gen/raftpb.js';
import { SERVICES } from '../../../../src/wire/gen/services.js';
import { ProtobufError } from '../../../../src/wire/protobuf.js';
import { messageValues } from '../../../harness/inputs/protobuf-values.js';
import { RandomRequests } from '../../../doubles/random-requests.js';
import { fuzz, pick } from '../../../harness/inputs/inputs.js';
import { brokenMessage } from '../../../harness/inputs/messages.js';
import { MemberOnVirtualTime } from '../../../harness/virtual/member-on-virtual-time.js';
import { askProgram, findInteropProgram, skipWithout } from '../../../harness/oracles.js';
import { SEED } from '../../../harness/run-settings.js';

const program = findInteropProgram('protobufcheck');
const SAMPLES = 60;
const ENTRIES_PER_QUESTION = 20_000;
const FRAME_BYTES = 8;
const NO_DATA = new Uint8Array(0);
/** Others write when they find what they need, and here nothing is ever applied. */
const ALWAYS_WRITE = [
  '/etcdserverpb.KV/Put',
  '/etcdserverpb.KV/DeleteRange',
  '/etcdserverpb.KV/Txn',
  '/etcdserverpb.KV/Compact',
  '/etcdserverpb.Lease/LeaseGrant',
  '/etcdserverpb.Lease/LeaseRevoke',
  '/etcdserverpb.Maintenance/Alarm',
];
/** Methods that propose nothing. */
const READS = /KV\/Range$|Status|HashKV|List|Leases|TimeToLive|Health|Leader/;

interface Method {
  readonly path: string;
  readonly run: UnaryRun;
  readonly valid: readonly Uint8Array[];
}

/** Valid requests that pass the checks more often than random values do. */
function sensible(path: string): Uint8Array[] {
  const requests = new RandomRequests(SEED, { judged: true });
  const make: Readonly<Record<string, () => Uint8Array>> = {
    '/etcdserverpb.KV/Put': () => encodePutRequest(requests.put()),
    '/etcdserverpb.KV/DeleteRange': () => encodeDeleteRangeRequest(requests.delete()),
    '/etcdserverpb.KV/Txn': () => encodeTxnRequest(requests.txn(1, 2)),
  };
  const one = make[path];
  return one === undefined ? [] : Array.from({ length: 3 * SAMPLES }, one);
}

function methodsOf(server: Server): Method[] {
  const methods = new GrpcMethods();
  registerMethods(methods, server);
  const all = SERVICES.flatMap((service) => service.methods);
  return all.flatMap(({ path, request }) => {
    const found = methods.find(path);
    if (found?.kind !== 'unary') return [];
    const values = fc.sample(messageValues(request), { numRuns: SAMPLES, seed: SEED });
    const valid = [...sensible(path), ...values.map((each) => request.encode(each))];
    return [{ path, run: found.run, valid }];
  });
}

/** The server's proposals with nobody behind them: `taken` gets what raft would get. */
function proposalsTo(taken: (data: Uint8Array) => void): Proposals {
  const proposals = new Proposals({
    ids: new RequestIds(0xa1d0975d607c310cn, 1),
    nowUs: () => 0,
    running: { at: (nowUs) => nowUs },
    timeoutMs: 1000,
    requestBytesMax: 1_572_864,
    revokesFirst: false,
    takesProposals: () => true,
    propose: (entries) => {
      entries.forEach(taken);
      return false;
    },
    allowance: () => undefined,
    timeoutError: () => Errors.timeout,
    applyBacklog: () => 0,
    ended: () => undefined,
    scheduleTurn: () => undefined,
  });
  return proposals;
}

/** The entry as the log holds it. */
function loggedEntry(data: Uint8Array, index: number): Uint8Array {
  const encoder = new RecordEncoder({ crc: 0, capacityBytes: 1024 });
  encoder.entry(newEntry({ term: 2, index, data }));
  const record = newParsedRecord();
  const end = encoder.end - ((encoder.bytes[7] ?? 0) & 7);
  assert.ok(parseRecord(encoder.bytes, FRAME_BYTES, end, record));
  return encoder.bytes.slice(record.dataStart, record.dataEnd);
}

function judged(lines: readonly string[]): void {
  const answers = askProgram(program ?? '', lines);
  assert.equal(answers.length, lines.length);
  const refused = answers.flatMap((answer, i) => (answer === 'ok' ? [] : [[answer, lines[i]]]));
  assert.deepEqual(refused.slice(0, 3), [], `Go refuses ${refused.length} that we accept`);
}

/** Collects entries and has them judged in bulk. */
class Judge {
  count = 0;
  private lines: string[] = [];

  take(data: Uint8Array): void {
    this.count++;
    this.lines.push(`entry ${Buffer.from(loggedEntry(data, this.count)).toString('hex')}`);
    if (this.lines.length >= ENTRIES_PER_QUESTION) this.finish();
  }

  finish(): void {
    if (this.lines.length > 0) judged(this.lines);
    this.lines = [];
  }
}

const skip = skipWithout(program);

test(`Go reads what clients put into the log (SEED=${SEED})`, { skip }, () => {
  const member = new MemberOnVirtualTime();
  member.start();
  const server = member.running();
  const judge = new Judge();
  const proposals = proposalsTo((data) => judge.take(data));
  server.write = (request, answer) => {
    proposals.submit(request, answer);
    proposals.flush();
  };
  const methods = methodsOf(server).filter((method) => !READS.test(method.path));
  const others = methods.flatMap((method) => method.valid);
  const byMethod = new Map<string, number>();
  fuzz('requests of clients', 'enter the log', (random) => {
    const before = judge.count;
    const method = pick(methods, random);
    const request = brokenMessage(method.valid, others, random);
    const asked = { path: method.path, bytes: request, token: undefined, arrivedIndex: 0 };
    const call = new DirectCall(asked, 1e9, () => undefined);
    method.run(call, request);
    if (judge.count === before) return false;
    byMethod.set(method.path, (byMethod.get(method.path) ?? 0) + 1);
    return true;
  });
  judge.finish();
  for (const [path, count] of byMethod) console.log(`${path}: ${count}`);
  console.log(`Go reads ${judge.count} of ${judge.count} entries`);
  for (const path of ALWAYS_WRITE) assert.ok(byMethod.has(path), `${path}: none`);
  // Hashes and defragmentations that the requests have started.
  member.time.settle();
  member.abandon();
});

test(`Go reads what we read of other members' entries (SEED=${SEED})`, { skip }, () => {
  const description = InternalRaftRequestDescription as MessageDescription;
  const values = fc.sample(messageValues(description), { numRuns: 20 * SAMPLES, seed: SEED });
  const valid = values.map((each) =>
    encodeEntry(newEntry({ term: 2, index: 7, data: description.encode(each) })),
  );
  const judge = new Judge();
  fuzz('entries of members', 'are read', (random) => {
    const good = decodeEntry(pick(valid, random)).data ?? NO_DATA;
    const data = random.chance(1, 2) ? brokenMessage([good], [pick(valid, random)], random) : good;
    const bytes = encodeEntry(newEntry({ term: 2, index: 7, data }));
    const entry = readEntry(data === good ? brokenMessage([bytes], valid, random) : bytes);
    if (entry === undefined) return false;
    judge.take(entry);
    return true;
  });
  judge.finish();
  console.log(`Go reads ${judge.count} of ${judge.count} entries`);
});

/** The data of an entry if we could apply it. */
function readEntry(bytes: Uint8Array): Uint8Array | undefined {
  try {
    const data = decodeEntry(bytes).data ?? NO_DATA;
    decodeInternalRaftRequest(data);
    return data;
  } catch (error) {
    if (error instanceof ProtobufError) return undefined;
    throw error;
  }
}
