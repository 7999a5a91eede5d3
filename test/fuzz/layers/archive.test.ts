// Backup archives with mutated names, objects and payloads. The reader throws only BackupError, returns
// the bytes that were written or none, and offers only ranges whose segments follow each other.
//
// Anyone who can write to a plain archive can seal a payload, so the parsers behind the envelope get input too.
// Each timeline is compressed or not.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '../../../src/base/bytes.js';
import { blockingBrotli } from '../../../src/host/node/backup/brotli.js';
import { nodeCipher as cipher } from '../../../src/host/node/backup/node-backups.js';
import { createNodeCrypto } from '../../../src/host/node/node-crypto.js';
import { BackupError } from '../../../src/host/object-store.js';
import {
  asProblem,
  readBase,
  readHistories,
  readSegments,
  readStart,
} from '../../../src/restore/archive-reader.js';
import { momentText } from '../../../src/restore/history.js';
import { selectRange } from '../../../src/restore/selection.js';
import { BlockWriter } from '../../../src/storage/archive/blocks.js';
import { Envelope } from '../../../src/storage/archive/envelope.js';
import {
  baseName,
  compressedName,
  isCompressedTimeline,
  markerName,
  type Segment,
  segmentName,
  startName,
  timelineId,
} from '../../../src/storage/archive/names.js';
import { RECORD_HEADER_BYTES, writeRecord } from '../../../src/storage/archive/records.js';
import { fuzzAsync, joined, pick, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const crypto = createNodeCrypto();
const compressor = blockingBrotli((run) => run());
const NONCE = '0badcafe';
const DATABASE = utf8('the pages of a database'.repeat(9));
const SETTINGS = ['{"heartbeatIntervalMs":100,"electionTimeoutMs":1000}', 'null', '{}'];

const pointAt = (index) => ({
  index,
  mark: String(index).padStart(16, 'a'),
  revision: index,
  timeMs: index * 1000,
});

function changesOf(index) {
  const bytes = new Uint8Array(RECORD_HEADER_BYTES + 90);
  writeRecord(bytes, 0, { ...pointAt(index), term: 1, data: utf8('put'.repeat(30)) });
  return bytes;
}

/** Names and payloads. */
function objectsOf(id, ids, isEncrypted, random) {
  const hash = crypto.sha256();
  hash.update(DATABASE);
  const base = joined(DATABASE, hash.digest());
  const statements = [
    { kind: 'released' },
    { kind: 'clock', fromMs: 2000, toMs: 4000 },
    { kind: pick(['superseded', 'replaced'], random), by: pick(ids, random) },
  ];
  return [
    [
      startName(id, pointAt(1), NONCE),
      utf8(random.chance(9, 10) ? SETTINGS[0] : pick(SETTINGS, random)),
    ],
    ...[1, 3].map((index) => [
      baseName(id, { ...pointAt(index), nonce: NONCE }, isEncrypted),
      base,
    ]),
    ...[2, 3, 4].map((index) => [
      segmentName(id, { ...pointAt(index), parent: pointAt(index - 1), writer: 'a' }, NONCE),
      changesOf(index),
    ]),
    [markerName(id, pointAt(4), NONCE, pick(statements, random)), new Uint8Array(0)],
  ];
}

function mutatedName(name, random) {
  const at = random.below(name.length);
  return (
    name.slice(0, at) +
    pick(['', '0', '9', 'f', '-', '.', '9'.repeat(12)], random) +
    name.slice(at + random.below(2))
  );
}

function blocksOf(payload) {
  let blocks = payload;
  new BlockWriter(compressor).push(payload, true, (bytes) => {
    blocks = bytes;
  });
  return blocks;
}

function archiveOf(random) {
  const key = random.chance(1, 2) ? new Uint8Array(32).fill(7) : undefined;
  const [stored, payloads] = [new Map(), new Map()];
  const mutate = (value, change) => (random.chance(1, 12) ? change(value, random) : value);
  const ids = [1, 2].map((number) => timelineId(number, 'c1', NONCE, random.chance(1, 2)));
  for (const id of ids.slice(random.below(2))) {
    for (const [plainName, goodPayload] of objectsOf(id, ids, !!key, random)) {
      const payload = mutate(goodPayload, wound);
      const goodName = isCompressedTimeline(id)
        ? compressedName(plainName, payload.length)
        : plainName;
      const name = mutate(goodName, mutatedName);
      const goodContent = goodName === plainName ? payload : blocksOf(payload);
      const content = goodName === plainName ? payload : mutate(goodContent, wound);
      const sealed = name.endsWith('.db')
        ? [content]
        : new Envelope({ crypto, cipher, key }, name).seal(content, true);
      stored.set(name, mutate(joined(...sealed), wound));
      // Blocks that were changed before the sealing can be a valid form of another payload.
      if (content === goodContent) payloads.set(name, payload);
    }
  }
  const objects = [...stored.keys()]
    .sort()
    .map((name) => ({ name, sizeBytes: stored.get(name).length }));
  const store = {
    list(prefix, after, done) {
      const rest = objects.filter(({ name }) => name.startsWith(prefix) && name > after);
      queueMicrotask(() => done({ objects: rest.slice(0, 3), hasMore: rest.length > 3 }));
    },
    read: (name, offset, length, done) => done(stored.get(name).slice(offset, offset + length)),
  };
  const ignore = () => undefined;
  return {
    url: 'memory:',
    store,
    crypto,
    cipher,
    compressor,
    keys: key ? [key] : [],
    progress: ignore,
    warn: ignore,
    payloads,
  };
}

async function readRange(archive, { timeline, bases, segments, first, last }) {
  assert.ok(momentText(first) && momentText(last));
  const settings = await readStart(archive, timeline).catch(asProblem);
  if (!(settings instanceof BackupError))
    for (const value of Object.values(settings))
      assert.ok(Number.isFinite(value) && value > 0, `${value}`);
  for (const base of bases) {
    const parts = [];
    const problem = await readBase(archive, base, (part) => parts.push(part)).catch(asProblem);
    if (problem === undefined) assert.deepEqual(joined(...parts), DATABASE);
  }
  let previous: Segment | undefined;
  for await (const [segment, changes] of readSegments(archive, segments)) {
    if (previous) assert.deepEqual(segment.parent, { index: previous.index, mark: previous.mark });
    previous = segment;
    if (changes instanceof BackupError) continue;
    assert.equal(changes.records.length, segment.index - segment.parent.index);
    const payload = archive.payloads.get(segment.name);
    if (payload === undefined) continue;
    for (const { data } of changes.records)
      assert.ok(Buffer.from(payload).includes(Buffer.from(data)));
  }
}

test(`backup archives (SEED=${SEED})`, () =>
  fuzzAsync('archive', { passing: 'have a range to restore', cost: 50 }, async (random) => {
    const archive = archiveOf(random);
    try {
      const histories = await readHistories(archive);
      for (const range of histories.flatMap(({ ranges }) => ranges))
        await readRange(archive, range);
      return (
        selectRange(histories, pick([{}, { revision: 3 }, { timeMs: 3500 }], random)) !== undefined
      );
    } catch (error) {
      return !asProblem(error);
    }
  }));
