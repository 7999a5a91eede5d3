// Flipped bits in the files of a data directory, one at a time: each is refused
// with one line, or changes nothing that anybody reads.
//
// SEED chooses the bits, ROT_FLIPS how many. A few are tried on the built server too.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createPrng, type Prng } from '../../src/host/prng.js';
import {
  decodeRangeResponse,
  encodeRangeRequest,
  newRangeRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { imageOf, newMember } from '../harness/built-server.js';
import {
  copyOf,
  databasePath,
  editFile,
  makeTemplate,
  segmentPaths,
} from '../harness/disks/data-directory.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';
import { CONCURRENCY } from '../harness/disks/refusals.js';
import { mapDatabase } from './database-map.js';
import { makeRotFiles, type RotFile, RotWorld, type Verdict } from './rot-world.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const FLIPS = countFrom('ROT_FLIPS', 10_000, { deep: 100_000 });
/** Starts of the built server. */
const SAMPLES = 30;
/** Of all flips; a database takes longest to judge. */
const SHARES: Readonly<Record<RotFile['kind'], number>> = {
  log: 0.55,
  snapshot: 0.2,
  database: 0.25,
};

interface Row {
  refused: number;
  harmless: number;
  changed: number;
}

class Table {
  private readonly rows = new Map<string, Row>();

  count(name: string, outcome: keyof Row): void {
    const row = this.rows.get(name) ?? { refused: 0, harmless: 0, changed: 0 };
    row[outcome]++;
    this.rows.set(name, row);
  }

  print(): void {
    console.log('flipped bits in          refused  harmless   changed');
    for (const [name, row] of [...this.rows].sort()) {
      const numbers = [row.refused, row.harmless, row.changed];
      console.log(name.padEnd(22) + numbers.map((n) => String(n).padStart(10)).join(''));
    }
  }
}

function outcomeOf(verdict: Verdict, whole: Verdict): keyof Row {
  if ('refusal' in verdict) {
    assert.match(verdict.refusal, /^[^\n]+$/);
    return 'refused';
  }
  return 'content' in whole && verdict.content === whole.content ? 'harmless' : 'changed';
}

function flipMany(world: RotWorld, files: readonly RotFile[], random: Prng, table: Table): void {
  const whole = new Map(files.map((file) => [file, world.judge(file)]));
  const partAt = mapDatabase(
    files.find((file) => file.kind === 'database')?.bytes ?? assert.fail(),
  );
  for (const kind of ['log', 'snapshot', 'database'] as const) {
    const ofKind = files.filter((file) => file.kind === kind);
    for (let flips = Math.round(FLIPS * SHARES[kind]); flips > 0; flips--) {
      const file = ofKind[random.below(ofKind.length)] ?? assert.fail();
      const at = random.below(file.bytes.length);
      const bit = random.below(8);
      const place = `${file.path} byte ${at} bit ${bit} (SEED=${SEED})`;
      const part = kind === 'database' ? partAt(at) : undefined;
      world.flip(file, at, 1 << bit);
      let outcome: keyof Row;
      try {
        outcome = outcomeOf(world.judge(file), whole.get(file) ?? assert.fail());
      } catch (error) {
        console.log(`thrown at ${place}`);
        throw error;
      }
      world.flip(file, at, 0);
      assert.notEqual(outcome, 'changed', `silently wrong: ${place}`);
      table.count(part === undefined ? kind : `database: ${part}`, outcome);
    }
  }
}

test('flipped bits are refused or harmless', () => {
  const files = makeRotFiles();
  const table = new Table();
  flipMany(new RotWorld(files), files, createPrng(SEED), table);
  table.print();
});

/** Starts the built server on the directory; all keys and values, or undefined: it refused. */
async function contentOf(t: TestContext, dataDir: string): Promise<string | undefined> {
  const before = imageOf(join(dataDir, 'member'));
  const member = newMember(t, { dataDir });
  await member.choosePorts();
  member.spawn();
  const serves = await member.untilServing().then(
    () => true,
    () => false,
  );
  if (!serves) {
    assert.ok(!member.isRunning, member.logText);
    const fatal = member.logText.split('\n').filter((line) => line.includes('"level":"fatal"'));
    assert.equal(fatal.length, 1, member.logText.slice(-2000));
    assert.equal(imageOf(join(dataDir, 'member')), before, 'a refused directory was changed');
    return undefined;
  }
  const connection = new GrpcConnection(member.clientUrl);
  const all = encodeRangeRequest(newRangeRequest({ key: '\0', rangeEnd: '\0' }));
  const answer = await connection.unary('/etcdserverpb.KV/Range', all);
  connection.close();
  assert.equal(answer.code, 0, answer.message);
  const { kvs } = decodeRangeResponse(answer.messages[0] ?? assert.fail());
  return kvs.map(({ key, value }) => `${key}=${Buffer.from(value).toString('latin1')}`).join('\n');
}

test('the same on the built server', CONCURRENCY, async (t) => {
  const template = await makeTemplate(t);
  const whole = await contentOf(t, copyOf(t, template));
  const random = createPrng(SEED);
  const table = new Table();
  const one = async (subtest: TestContext, isLog: boolean): Promise<void> => {
    const dataDir = copyOf(subtest, template);
    const path = (isLog ? segmentPaths(dataDir)[0] : databasePath(dataDir)) ?? assert.fail();
    let part = 'log';
    let place = '';
    editFile(path, (bytes) => {
      const at = random.below(bytes.length);
      const bit = random.below(8);
      place = `${path} byte ${at} bit ${bit} (SEED=${SEED})`;
      if (!isLog) part = `database: ${mapDatabase(bytes)(at)}`;
      bytes[at] = (bytes[at] ?? 0) ^ (1 << bit);
      return bytes;
    });
    const content = await contentOf(subtest, dataDir);
    const served = content === whole ? 'harmless' : 'changed';
    const outcome = content === undefined ? 'refused' : served;
    assert.notEqual(outcome, 'changed', place);
    table.count(part, outcome);
  };
  const names = Array.from({ length: SAMPLES }, (_, i) => `sample ${i}`);
  await Promise.all(names.map((name, i) => t.test(name, (subtest) => one(subtest, i % 2 === 0))));
  table.print();
});
