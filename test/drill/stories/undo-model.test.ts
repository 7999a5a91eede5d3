// `etcdctl undo` against a model, on virtual time, while other clients write the same keys.
//
// The model is the log of all events. A revision that no writer made belongs to the undo.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { createPrng } from '../../../src/host/prng.js';
import { countFrom, SEED } from '../../harness/run-settings.js';
import { virtualSite } from '../sites/virtual/virtual-site.js';
import { play } from './stage.js';

const RUNS = countFrom('UNDO_RUNS', 2, { deep: 60 });
const ROUNDS = 16;
const KEYS = [...'ab'].flatMap((prefix) => [...'01234\0\xff'].map((name) => `${prefix}/${name}`));
/** Leases 1 and 2 live, and lease 3 ends from time to time. */
const LEASES = [0, 0, 0, 0, 0, 0, 0, 1, 2, 3].map(BigInt);

/** `state` is undefined after a delete. */
interface Entry {
  readonly revision: number;
  readonly key: string;
  readonly state: { readonly value: string; readonly lease: bigint } | undefined;
}

class Writers {
  readonly revisions = new Set<number>();

  constructor(
    readonly client,
    readonly random,
  ) {}

  pick(items) {
    return items[this.random.below(items.length)];
  }

  /** Few values, so that keys often return to an earlier one. */
  put(key = this.pick(KEYS)) {
    return { requestPut: { key, value: this.pick([...'xyz']), lease: this.pick(LEASES) } };
  }

  /** Returns its revision, or undefined if it changed nothing. */
  async write(kind = this.pick(['put', 'put', 'put', 'put', 'delete', 'delete', 'mixed'])) {
    const at = this.random.below(KEYS.length - 3);
    const remove = (key, rangeEnd = '') => ({ requestDeleteRange: { key, rangeEnd } });
    const success = {
      put: () => [this.put()],
      delete: () => [remove(this.pick(KEYS))],
      mixed: () => [this.put(KEYS[at]), remove(KEYS[at + 1]), this.put(KEYS[at + 2])],
      range: () => [remove(this.pick(['a', 'b']), 'c')],
    }[kind]();
    const { header, responses } = await this.client.rpc.kv.txn({ success });
    if (responses.every(({ responseDeleteRange }) => responseDeleteRange?.deleted === 0)) return;
    this.revisions.add(header.revision);
    return header.revision;
  }

  async writeSome(max: number) {
    for (let left = this.random.below(max + 1); left > 0; left--) await this.write();
  }

  async endLease() {
    const { header } = await this.client.rpc.lease.leaseRevoke({ id: 3n });
    this.revisions.add(header.revision);
    await this.client.rpc.lease.leaseGrant({ id: 3n, ttl: 100_000 });
    return header.revision;
  }
}

function record(client, log: Entry[]) {
  const follow = async () => {
    for await (const { events } of client.watchResponses({
      key: 'a',
      rangeEnd: 'c',
      startRevision: 1,
    })) {
      for (const { kv } of events) {
        const state = { value: Buffer.from(kv.value).toString(), lease: kv.lease };
        log.push({ revision: kv.modRevision, key: kv.key, state: kv.version ? state : undefined });
      }
    }
  };
  follow().catch(() => undefined);
}

/** `start` is the cluster's revision before the command. */
function checkKey(history: Entry[], { first, last, isRange, prefix, start }, writers, seen) {
  const isOwn = ({ revision }) => revision > start && !writers.revisions.has(revision);
  const at = history.findLastIndex(
    ({ revision, key, state }) =>
      first <= revision && revision <= last && key.startsWith(prefix) && !(isRange && state),
  );
  const own = history.filter(isOwn);
  const [before, after] = [history[at - 1]?.state, history[at]?.state];
  if (at < 0 || before?.lease || after?.lease) {
    assert.deepEqual(own, [], 'it wrote a key that is leased or not selected');
    if (at >= 0) seen.add('leased');
    return;
  }
  const later = history.slice(at + 1);
  if (own.length === 0) {
    if (later.length === 0) assert.deepEqual(after, before, 'it left out an unchanged key');
    else if (!after && !later.at(-1).state) seen.add('deleted again');
    return;
  }
  assert.deepEqual(own[0].state, before, 'it did not write the earlier state');
  seen.add(before ? (after ? 'update' : 'create') : 'delete');
  for (const write of own) {
    const between = later.slice(0, later.indexOf(write));
    // No comparison can see that an absent key was written and deleted while the command ran.
    const isInvisible = !after && !between.at(-1)?.state && between[0]?.revision > start;
    const details = inspect({ start, undone: history[at], between, write }, { depth: 3 });
    assert.ok(between.length === 0 || isInvisible, `it overwrote a later change: ${details}`);
  }
}

async function makeMistake(writers: Writers) {
  const kind = writers.pick(['put', 'mixed', 'range', 'range', 'series', 'lease']);
  const first = await (kind === 'lease'
    ? writers.endLease()
    : writers.write(kind === 'series' ? 'put' : kind));
  if (kind !== 'series') return { first, last: first, isRange: false };
  await writers.writeSome(20);
  return { first, last: await writers.write('put'), isRange: true };
}

/** Runs the command with --yes, while up to three clients write. They start with it, or with its writes. */
async function runBeside(host, line: string, writers: Writers, killAfterMs?: number) {
  const { random } = writers;
  const { site } = host.stage;
  const args = [`--endpoints=${host.clientUrl}`, ...line.split(' '), '--yes'];
  const process = host.machine.start('etcdctl', args);
  const isRunning = () => process.exitCode === undefined;
  const untilPlanned = async () => {
    while (isRunning() && process.stdout === '') await site.sleep(1);
  };
  const concurrent = Array.from({ length: random.below(4) }, async () => {
    if (random.chance(3, 4)) await untilPlanned();
    while (isRunning()) await writers.write();
  });
  if (killAfterMs !== undefined) {
    await untilPlanned();
    await site.sleep(killAfterMs);
    if (isRunning()) process.kill('SIGKILL');
  }
  await Promise.all([process.exited, ...concurrent]);
  return process;
}

async function playRound(stage, host, writers: Writers, log: Entry[], seen: Set<string>) {
  const { client, random } = writers;
  const { site } = stage;
  await writers.writeSome(40);
  const mistake = await makeMistake(writers);
  if (mistake.first === undefined) return;
  await writers.writeSome(12);
  const prefix = writers.pick(['', '', 'a/']);
  const operand = mistake.isRange ? `${mistake.first}..${mistake.last}` : mistake.first;
  let line = `undo ${operand} ${prefix}`.trim();
  const start = await writers.write('put');
  if (random.chance(1, 4)) {
    await site.sleep(5000);
    await client.kv.compact(random.between(mistake.first, start));
    assert.match((await host.attempt(`etcdctl ${line}`)).output, /compacted; use --from-backup/);
    line += ` --from-backup=${site.backupUrl}`;
    seen.add('backup');
  }
  await host.run(`etcdctl ${line}`);
  assert.equal((await client.rpc.kv.range({ key: 'a' })).header.revision, start);
  if (random.chance(1, 3)) {
    const { exitCode } = await runBeside(host, line, writers, random.below(30));
    if (exitCode !== 0) seen.add('interrupted');
  }
  const { exitCode, stdout, stderr } = await runBeside(host, line, writers);
  assert.equal(exitCode, 0, stderr);
  if (/changed during the undo/.test(stdout)) seen.add('conflict');
  await site.sleep(100);
  for (const key of KEYS) {
    const history = log.filter((entry) => entry.key === key);
    checkKey(history, { ...mistake, prefix, start }, writers, seen);
  }
}

test('undo reverses the keys that have not changed since, and no others', async (t) => {
  const seen = new Set<string>();
  for (let seed = SEED; seed < SEED + RUNS; seed++) {
    await t.test(`seed ${seed}`, async () =>
      play(await virtualSite(seed), async (stage) => {
        const [host] = stage.hosts('a');
        await stage.start([host], `--max-txn-ops=3 --backup-url=${stage.site.backupUrl}`);
        await stage.site.sleep(5000);
        const client = stage.site.client({ endpoints: host.clientUrl });
        for (const id of [1n, 2n, 3n]) await client.rpc.lease.leaseGrant({ id, ttl: 100_000 });
        const log: Entry[] = [];
        record(client, log);
        const writers = new Writers(client, createPrng(seed));
        for (let round = 0; round < ROUNDS; round++)
          await playRound(stage, host, writers, log, seen);
      }),
    );
  }
  const cases = 'backup,conflict,create,delete,deleted again,interrupted,leased,update';
  // Other seeds may miss a rare case.
  if (SEED === 1) assert.equal([...seen].sort().join(), cases);
});
