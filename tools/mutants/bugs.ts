// The planted bugs: mistakes that a programmer could make in this program, each of which breaks a
// promise to users and must be noticed by the simulation.
// These are those of a member alone; the others stand in files of their own.

import { ACCESS_BUGS } from './access-bugs.js';
import { BACKUP_BUGS } from './backup-bugs.js';
import type { Bug } from './bug.js';
import { DAMAGE_BUGS } from './damage-bugs.js';
import { FAILOVER_BUGS } from './failover-bugs.js';
import { MIGRATION_BUGS } from './migration-bugs.js';
import { RAFT_BUGS } from './raft-bugs.js';
import { SESSION_BUGS } from './session-bugs.js';
import { STATE_BUGS } from './state-bugs.js';

const MONOTONIC = 'runningClock(host).monotonicUs()';
const WALL = 'clock.wallUs()';

const MEMBER_BUGS: readonly Bug[] = [
  {
    name: 'a watch event is lost',
    mistake: 'who asks for the newest revision is taken for somebody who has it',
    simulation: 'keys',
    edits: [
      {
        file: 'src/mvcc/watch/watch.ts',
        find: 'if (watcher.next > newest) this.synced.add(watcher);',
        replace: 'if (watcher.next >= newest) this.synced.add(watcher);',
      },
    ],
    says: /^watcher \d: (behind .* came|progress .* without)/,
    seed: 2,
  },
  {
    name: 'an event is told twice after a resume',
    mistake: 'who joins a walk through history gets the batch that was gathered for the others',
    simulation: 'keys',
    edits: [
      {
        file: 'src/mvcc/watch/catch-up.ts',
        find: 'const part = batchFrom(batch, watcher.next);',
        replace: 'const part = batch;',
      },
    ],
    says: /^watcher \d: behind .* came/,
    seed: 2,
  },
  {
    name: 'an event below the start revision',
    mistake: 'nobody thinks of watchers that begin in the future',
    simulation: 'keys',
    edits: [
      {
        file: 'src/mvcc/watch/watch.ts',
        find: 'if (watcher.next > revision) continue;',
        replace: '',
      },
    ],
    says: /^watcher \d: behind .* came/,
    seed: 1,
  },
  {
    name: 'progress before its events',
    mistake: 'progress is the current revision, whatever still waits to be sent',
    simulation: 'keys',
    edits: [
      {
        file: 'src/api/grpc/watch.ts',
        find: 'if (!this.isUpToDate()) return;',
        replace: '',
      },
    ],
    says: /^watcher \d: progress .* without/,
    seed: 5,
  },
  {
    name: 'leases expire by the wall clock',
    mistake: 'the time of day is taken for a measure of time',
    simulation: 'leases',
    edits: [
      {
        file: 'src/server/state/apply.ts',
        find: 'return runningClock(this.ports.host).monotonicUs()',
        replace: `return this.ports.host.${WALL}`,
      },
      {
        file: 'src/server/leases/lease-keeper.ts',
        find: MONOTONIC,
        replace: `host.${WALL}`,
        times: 3,
      },
      {
        file: 'src/server/server.ts',
        find: MONOTONIC,
        replace: `host.${WALL}`,
      },
    ],
    says: /^lease .*(: early|: late|is still there)$/,
    seed: 1,
  },
  {
    name: 'a lease is forgotten on restart',
    mistake: 'a grant changes the table in memory and not the database',
    simulation: 'leases',
    edits: [
      {
        file: 'src/lease/lessor.ts',
        find: 'const lease = new Lease(this.table, row);\n    this.persist(row);',
        replace: 'const lease = new Lease(this.table, row);',
      },
    ],
    says: /^lease .* is still there$/,
    seed: 1,
  },
  {
    name: 'a stale read',
    mistake: 'a member alone reads without asking raft, and serves before its log is applied',
    simulation: 'keys',
    edits: [
      {
        file: 'src/server/server.ts',
        find: "if (this.phase === 'running') this.requests.reads.request(answer);",
        replace:
          'if (this.booted.raft.configuration.incoming.length === 1) answer(undefined);\n' +
          "    else if (this.phase === 'running') this.requests.reads.request(answer);",
      },
      {
        file: 'src/server/server.ts',
        find: "this.versions.start(() => {\n      if (this.phase !== 'running') return;",
        replace:
          'ready();\n    this.versions.start(() => {\n      if (this.phase !== undefined) return;',
      },
    ],
    says: /^(a read|an answer)/,
    seed: 2,
  },
  {
    name: 'a write is acknowledged before it is durable',
    mistake: 'the next write begins before the list of those that wait for this one is taken',
    simulation: 'keys',
    edits: [
      {
        file: 'src/storage/wal/wal-log.ts',
        find: 'const acks = this.acks;\n    this.acks = [];\n    this.busy = false;',
        replace: 'this.busy = false;',
      },
      {
        file: 'src/storage/wal/wal-log.ts',
        find: 'this.pump();\n    this.acknowledge(acks);',
        replace:
          'this.pump();\n    const acks = this.acks;\n    this.acks = [];\n    this.acknowledge(acks);',
      },
    ],
    says: /^rule 3/,
    seed: 1,
  },
  {
    name: 'a write that found no room is taken for written',
    mistake: 'room was made, so all is well again',
    simulation: 'keys',
    edits: [
      {
        file: 'src/storage/wal/wal-tail.ts',
        find: 'else this.makeRoom(() => this.file.writeAt(bytes, start, end));',
        replace: 'else this.makeRoom(() => end(undefined));',
      },
    ],
    says: /^(rule 3: entry \d+ is applied|rule 6: the member goes on)/,
    seed: 5,
  },
];

export const BUGS: readonly Bug[] = [
  ...MEMBER_BUGS,
  ...RAFT_BUGS,
  ...STATE_BUGS,
  ...ACCESS_BUGS,
  ...BACKUP_BUGS,
  ...MIGRATION_BUGS,
  ...SESSION_BUGS,
  ...FAILOVER_BUGS,
  ...DAMAGE_BUGS,
];
