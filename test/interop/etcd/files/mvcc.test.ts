// Our store against etcd's: the same requests, transactions, compactions and restarts; every
// answer, every record of the bucket and every hash must be the same, byte for byte. SEED
// chooses.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type EtcdError, Errors, isEtcdError } from '../../../../src/base/errors.js';
import type { OpResult } from '../../../../src/mvcc/answers.js';
import {
  encodeDeleteRangeResponse,
  encodePutResponse,
  encodeRangeResponse,
  encodeTxnResponse,
} from '../../../../src/mvcc/response.js';
import { isReadOnlyTxn } from '../../../../src/mvcc/transaction.js';
import {
  decodeRangeRequest,
  decodeRangeResponse,
  decodeTxnRequest,
  decodeTxnResponse,
  encodeRangeResponse as encodeDecodedRange,
  encodeTxnResponse as encodeDecodedTxn,
  encodeDeleteRangeRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeResponseHeader,
  encodeTxnRequest,
  newResponseHeader,
} from '../../../../src/wire/gen/etcdserverpb.js';
import { memoryBackends } from '../../../harness/memory-backend.js';
import { MvccWorld } from '../../../doubles/mvcc-world.js';
import { LEASES, RandomRequests } from '../../../doubles/random-requests.js';
import { findInteropProgram, skipWithout } from '../../../harness/oracles.js';
import { SEED } from '../../../harness/run-settings.js';

const RUNS = 6;
const STEPS = 1500;

const checker = findInteropProgram('mvcccheck');
const skip = skipWithout(checker);

/** Words of the store's own errors, which the server translates. */
const REASONS = new Map<EtcdError, string>([
  [Errors.compacted, 'mvcc: required revision has been compacted'],
  [Errors.futureRev, 'mvcc: required revision is a future revision'],
  [Errors.leaseNotFound, 'lease not found'],
  [Errors.keyNotFound, 'etcdserver: key not found'],
]);

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

function answered(result: OpResult | EtcdError): string {
  if (isEtcdError(result)) return `refused ${REASONS.get(result)}`;
  if (result.kind === 'empty') return assert.fail();
  const header = encodeResponseHeader(newResponseHeader({ revision: result.revision }));
  let chunks: Uint8Array[];
  if (result.kind === 'range') chunks = encodeRangeResponse(result, header);
  else if (result.kind === 'put') chunks = encodePutResponse(result, header);
  else if (result.kind === 'delete-range') chunks = encodeDeleteRangeResponse(result, header);
  else chunks = encodeTxnResponse(result, header);
  return `ok ${hex(Buffer.concat(chunks))}`;
}

/** One run: what was asked, and what ours answered. */
class Run {
  readonly asked: string[] = [];
  readonly answers: string[] = [];
  private readonly world = new MvccWorld(memoryBackends, { batchLimit: 7, lookUs: 700 });
  private readonly random: RandomRequests;

  constructor(seed: number) {
    this.random = new RandomRequests(seed, { judged: true });
    for (const id of LEASES.slice(2, -1)) this.world.leases.known.add(id);
  }

  step(): void {
    const kind = this.random.below(100);
    if (kind < 30) this.put();
    else if (kind < 40) this.delete();
    else if (kind < 65) this.txn();
    else if (kind < 88) this.range();
    else if (kind < 91) this.compact();
    else if (kind < 95) this.hash();
    else if (kind < 96) this.restart();
    else this.records();
  }

  private put(): void {
    const request = this.random.put();
    this.say(`put ${hex(encodePutRequest(request))}`, answered(this.world.store.put(request)));
  }

  private delete(): void {
    const request = this.random.delete();
    const result = this.world.wait<OpResult>((done) => this.world.store.deleteRange(request, done));
    this.say(`delete ${hex(encodeDeleteRangeRequest(request))}`, answered(result));
  }

  private range(): void {
    const request = this.random.range(this.world.store.currentRevision);
    const result = this.world.wait<OpResult | EtcdError>((done) => {
      this.world.store.range(request, done);
    });
    this.say(`range ${hex(encodeRangeRequest(request))}`, answered(result));
  }

  private txn(): void {
    const request = this.random.txn(this.world.store.currentRevision, 2);
    const isRead = isReadOnlyTxn(request);
    const result = isRead ? this.world.readOnlyTxn(request) : this.world.txn(request);
    this.say(`txn ${hex(encodeTxnRequest(request))}`, answered(result));
  }

  private compact(): void {
    const { currentRevision, compactRevision } = this.world.store;
    const revision = compactRevision + this.random.below(currentRevision - compactRevision + 2);
    const refusal = this.world.compact(revision);
    this.say(`compact ${revision}`, refusal === undefined ? 'ok ' : answered(refusal));
  }

  private hash(): void {
    const { currentRevision, compactRevision } = this.world.store;
    const lowest = Math.max(1, compactRevision - 3);
    const isAny = this.random.chance(2);
    const revision = isAny ? lowest + this.random.below(currentRevision - lowest + 2) : 0;
    const result = this.world.hashKv(revision);
    const answer = isEtcdError(result)
      ? answered(result)
      : `ok ${result.hash} ${result.compactRevision} ${result.hashRevision} ${result.currentRevision}`;
    this.say(`hash ${revision}`, answer);
  }

  private restart(): void {
    this.world.commit();
    this.world.restart();
    this.say('restart', 'ok ');
  }

  private records(): void {
    const records: string[] = [];
    this.world.backend.scan('key', '', undefined, (key, value) => {
      records.push(`${Buffer.from(key, 'latin1').toString('hex')}=${hex(value)}`);
      return true;
    });
    this.say('records', `ok ${records.join(' ')}`);
  }

  private say(asked: string, answer: string): void {
    this.asked.push(asked);
    this.answers.push(answer);
  }
}

/** The keys of a sorted answer in key order: etcd's sort is not stable. */
function inKeyOrder(asked: string, answer: string): unknown {
  const [word, request] = asked.split(' ');
  if (word !== 'range' || !answer.startsWith('ok')) return answer;
  if (decodeRangeRequest(Buffer.from(request, 'hex')).sortTarget === 0) return answer;
  const response = decodeRangeResponse(Buffer.from(answer.slice(3), 'hex'));
  response.kvs.sort((a, b) => (a.key < b.key ? -1 : 1));
  return response;
}

const CODECS = {
  range: [decodeRangeRequest, encodeRangeRequest, decodeRangeResponse, encodeDecodedRange],
  txn: [decodeTxnRequest, encodeTxnRequest, decodeTxnResponse, encodeDecodedTxn],
};

/** Calls `visit` for each keys-only range of a request, with its response if it ran. */
function eachKeysOnly(request, response, visit): void {
  if (request.keysOnly) visit(request, response);
  for (const branch of ['success', 'failure']) {
    const hasRun = response?.succeeded === (branch === 'success');
    for (const [i, { requestRange, requestTxn }] of (request[branch] ?? []).entries()) {
      const { responseRange, responseTxn } = hasRun ? response.responses[i] : {};
      eachKeysOnly(requestRange ?? requestTxn ?? {}, responseRange ?? responseTxn, visit);
    }
  }
}

/** Go etcd 3.7 omits the lease from keys-only results. So it reads the values, which are then removed. */
function judgeWithLeases(asked: readonly string[]): string[] {
  const parse = (line: string) => {
    const [word, bytes] = line.split(' ');
    return { word, codecs: CODECS[word], request: CODECS[word]?.[0](Buffer.from(bytes, 'hex')) };
  };
  const withValues = asked.map((line) => {
    const { word, codecs, request } = parse(line);
    if (codecs === undefined) return line;
    eachKeysOnly(request, undefined, (range) => Object.assign(range, { keysOnly: false }));
    return `${word} ${hex(codecs[1](request))}`;
  });
  return judge(withValues).map((answer, i) => {
    if (withValues[i] === asked[i] || !answer.startsWith('ok')) return answer;
    const { codecs, request } = parse(asked[i]);
    const response = codecs[2](Buffer.from(answer.slice(3), 'hex'));
    eachKeysOnly(request, response, (_, range) => {
      for (const kv of range?.kvs ?? []) kv.value = new Uint8Array(0);
    });
    return `ok ${hex(codecs[3](response))}`;
  });
}

function judge(asked: readonly string[]): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'mvcccheck-'));
  const leases = LEASES.slice(2, -1).join(',');
  const result = spawnSync(checker ?? '', [folder, leases], {
    input: asked.join('\n'),
    encoding: 'utf8',
    maxBuffer: 2 ** 30,
  });
  rmSync(folder, { recursive: true });
  assert.equal(result.status, 0, result.stderr);
  return result.stdout.split('\n').slice(0, -1);
}

for (let seed = SEED; seed < SEED + RUNS; seed++) {
  test(`mvcc: the same as etcd's store (SEED=${seed})`, { skip }, () => {
    const run = new Run(seed * 7919);
    for (let step = 0; step < STEPS; step++) run.step();
    const judged = judgeWithLeases(run.asked);
    assert.equal(judged.length, run.asked.length);
    for (let i = 0; i < judged.length; i++) {
      const [asked, ours] = [run.asked[i], run.answers[i]];
      assert.deepEqual(inKeyOrder(asked, ours), inKeyOrder(asked, judged[i]), `${i}: ${asked}`);
    }
  });
}
