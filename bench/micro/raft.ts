// Nanoseconds per entry that a sole voter proposes, makes durable, commits and applies.
//
// The disk answers at once, so this is the core alone: what the driver pays per entry besides WAL
// and apply. Turns of different sizes, because what is paid per turn is shared by its entries; and
// a leader of three whose followers answer at once. HOT comments in src/raft name this file.
//
//   npm run bench -- micro/raft

import { MemoryStableLog, Raft } from '../../src/raft/raft.js';
import {
  type Message,
  newConfState,
  newSnapshot,
  newSnapshotMetadata,
} from '../../src/wire/gen/raftpb.js';

const DATA = new Uint8Array(256);
const BOOT_INDEX = 2;
const COMPACT_EVERY = 10_000;
const ENTRIES = 400_000;
const WARM_UP_ENTRIES = 100_000;
const ROUNDS = 5;

function openMember(id: bigint, voters: readonly bigint[]) {
  const log = new MemoryStableLog({});
  const confState = newConfState({ voters: [...voters] });
  const metadata = newSnapshotMetadata({ index: BOOT_INDEX, term: 1, confState });
  log.restore({ snapshot: newSnapshot({ metadata }) });
  const raft = new Raft({
    id,
    electionTicks: 10,
    heartbeatTicks: 1,
    log,
    random: { below: () => 0 },
    logLine: () => undefined,
    committedFrom: 'durable',
    messageBytesMax: 1_048_576,
    inflightMessagesMax: 512,
    checkQuorum: true,
    preVote: true,
  });
  return { raft, log };
}

/** One turn after the other until nothing is left to do; what leaves goes to `send`. */
function settle(raft: Raft, send: (message: Message) => void): void {
  while (raft.hasReady()) {
    const ready = raft.ready();
    for (const message of ready.messages) send(message);
    if (ready.append !== undefined) {
      raft.appended(ready.append);
      for (const message of ready.append.messages) send(message);
    }
    if (ready.apply !== undefined) raft.applied(ready.apply);
  }
}

function openCluster(size: number) {
  const ids = Array.from({ length: size }, (_, at) => BigInt(at + 1));
  const members = ids.map((id) => openMember(id, ids));
  const queue: Message[] = [];
  const send = (message: Message) => queue.push(message);
  const run = () => {
    for (;;) {
      for (const { raft } of members) settle(raft, send);
      const message = queue.shift();
      if (message === undefined) return;
      members[Number(message.to) - 1]?.raft.step(message);
    }
  };
  members[0]?.raft.campaign();
  run();
  return { members, run };
}

/** Best of several rounds: the machine is shared. */
function nanosecondsPerEntry(size: number, batch: number): number {
  const { members, run } = openCluster(size);
  const leader = members[0]?.raft as Raft;
  const datas = new Array<Uint8Array>(batch).fill(DATA);
  const propose = (entries: number) => {
    let nextCompaction = COMPACT_EVERY;
    for (let done = 0; done < entries; done += batch) {
      leader.proposeBatch(datas);
      run();
      if (done < nextCompaction) continue;
      nextCompaction += COMPACT_EVERY;
      for (const { log, raft } of members) log.compact(raft.appliedIndex - 100);
    }
  };
  propose(WARM_UP_ENTRIES);
  let best = Infinity;
  for (let round = 0; round < ROUNDS; round++) {
    const entries = batch === 1 ? ENTRIES / 4 : ENTRIES;
    const startedNs = process.hrtime.bigint();
    propose(entries);
    best = Math.min(best, Number(process.hrtime.bigint() - startedNs) / entries);
  }
  return best;
}

for (const [size, batch] of [
  [1, 1],
  [1, 10],
  [1, 100],
  [1, 1000],
  [3, 10],
  [3, 100],
] as const) {
  const ns = nanosecondsPerEntry(size, batch);
  const members = size === 1 ? 'sole voter' : `${size} members`;
  console.log(`${members}, ${batch} entries a turn: ${ns.toFixed(0)} ns per entry`);
}
