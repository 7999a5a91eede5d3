// Planted bugs between the log that members agree on and what each of them keeps: apply, database,
// snapshots, starts, answers to clients.

import type { Bug } from './bug.js';

export const STATE_BUGS: readonly Bug[] = [
  {
    name: 'an index checkpoint counts as complete up to the next revision',
    mistake: 'the records after a checkpoint start one revision later',
    simulation: 'keys',
    edits: [
      {
        file: 'src/server/state/checkpoints.ts',
        find: 'revision: currentRevision(),',
        replace: 'revision: currentRevision() + 1,',
      },
    ],
    says: /^checkpoint: the index/,
  },
  {
    name: 'the page map keeps freed overflow pages',
    mistake: 'a freed page is one page',
    simulation: 'keys',
    edits: [
      {
        file: 'src/storage/bolt/database.ts',
        find: 'this.reached.delete(freed[i], freed[i + 1]);',
        replace: 'this.reached.delete(freed[i], 1);',
      },
      // The sum of the page checksums would reject this map, and the boot would read the whole database.
      {
        file: 'src/storage/bolt/checksum-pass.ts',
        find: 'if (stamp === undefined || stamp.digest === digest)',
        replace: 'if (true)',
      },
    ],
    says: /^checkpoint: the page map|page map disagree/,
  },
  {
    name: 'the database commits entries that are not durable here',
    mistake: 'what the others have is committed, whatever our own disk does',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/storage/bolt/database.ts',
        find: 'barrier(() => {',
        replace: '((write) => write())(() => {',
      },
    ],
    says: /^rule 3/,
  },
  {
    name: 'the consistent index is saved apart from its change',
    mistake: 'once at the end of a turn is cheaper than with each entry',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/state/apply.ts',
        find: 'backend.setConsistentIndex(entry.index, entry.term, entry.data);\n      this.ports.onEntry?.(entry, this.kv.state.store.currentRevision);\n      next();',
        replace: `this.ports.onEntry?.(entry, this.kv.state.store.currentRevision);
      next();
      if (this.isIndexDue) return;
      this.isIndexDue = true;
      this.ports.host.timers.endOfTurn(() => {
        this.isIndexDue = false;
        const now = this.kv.state.backend;
        if (this.stopped || this.lastIndex <= now.consistentIndex()) return;
        now.setConsistentIndex(this.lastIndex, this.lastTerm);
      });`,
      },
      {
        file: 'src/server/snapshots/own-snapshots.ts',
        find: `    assert(
      this.ports.state().backend.durableConsistentIndex() >= index,
      'a snapshot names an index that the database holds durably',
    );
`,
        replace: '',
      },
    ],
    says: /^rule [45]: /,
  },
  {
    name: 'a snapshot is recorded before the database is durable',
    mistake: 'the entries are applied, so the database has them',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/snapshots/own-snapshots.ts',
        find: 'state.backend.commit(() => this.saveFile(cut));',
        replace: 'this.saveFile(cut);',
      },
      {
        file: 'src/server/snapshots/own-snapshots.ts',
        find: `    assert(
      this.ports.state().backend.durableConsistentIndex() >= index,
      'a snapshot names an index that the database holds durably',
    );
`,
        replace: '',
      },
    ],
    says: /^rule 5/,
  },
  {
    name: 'watchers miss what a snapshot brings',
    mistake: 'who lacks nothing now lacks nothing behind a snapshot',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/mvcc/watch/watch.ts',
        find: 'this.disband(this.synced, this.store.currentRevision + 1);',
        replace: '',
      },
    ],
    says: /^watcher \d: behind .* came/,
  },
  {
    name: 'a start trusts a log in the page cache',
    mistake: 'all writes are synced, so all that can be read is durable',
    simulation: 'keys',
    edits: [
      {
        file: 'src/storage/wal/wal.ts',
        find: 'file.truncateNow(sizeBytes);\n  file.syncNow();',
        replace: 'file.truncateNow(sizeBytes);',
      },
    ],
    says: /^rule 3/,
  },
  {
    name: 'a new log whose names are not durable',
    mistake: 'syncing a directory is thought to reach what lies in it',
    simulation: 'keys',
    edits: [
      {
        file: 'src/storage/wal/wal.ts',
        find: '  disk.syncDirectoryNow(temporary);\n',
        replace: '',
      },
    ],
    says: /^rule 3/,
  },
  {
    name: 'a deletion at the revision of a compaction is never told',
    mistake: 'a key that is dead at that revision is gone',
    simulation: 'keys',
    edits: [
      {
        file: 'src/mvcc/index/key-index.ts',
        find: 'if (this.isLive(id) || main === revision) return true;',
        replace: 'if (this.isLive(id)) return true;',
      },
    ],
    says: /^watcher \d: behind .* came/,
  },
  {
    name: 'a slow reader loses events',
    mistake: 'who has no room goes on behind the revision that did not fit',
    simulation: 'keys',
    edits: [
      {
        file: 'src/mvcc/watch/watch.ts',
        find: 'watcher.next = revision;',
        replace: 'watcher.next = revision + 1;',
      },
    ],
    says: /^watcher \d: behind .* came/,
  },
  {
    name: 'a new leader does not renew the leases',
    mistake: 'each member counts from the grant, so all know when a lease ends',
    simulation: 'cluster leases',
    edits: [
      {
        file: 'src/lease/lessor.ts',
        find: 'if (this.primary !== undefined) this.live(row,',
        replace: 'this.live(row,',
      },
    ],
    says: /^lease .*: early$/,
  },
  {
    name: 'a leader that comes back knows the old ends of leases',
    mistake: 'what it has counted before is still right',
    simulation: 'cluster leases',
    edits: [
      {
        file: 'src/lease/lessor.ts',
        find: `    this.expiries = new DueHeap();
    this.checkpoints = new DueHeap();
`,
        replace: '',
      },
    ],
    says: /^lease .*: early$/,
  },
  {
    name: 'a start trusts a database in the page cache',
    mistake: 'a meta page that can be read was synced',
    simulation: 'keys',
    edits: [
      {
        file: 'src/storage/backend/backend-open.ts',
        find: 'file.syncNow();\n    this.host.disk',
        replace: 'this.host.disk',
      },
    ],
    says: /^rule 4: a start takes/,
  },
  {
    name: 'a transaction reads what is compacted',
    mistake: 'its ranges are checked like the keys that it writes: not at all',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/mvcc/transaction.ts',
        find: 'return request.revision < this.view.compacted ? Errors.compacted : undefined;',
        replace: 'return undefined;',
      },
    ],
    says: /^(read what was compacted|a write answers what it cannot)/,
  },
  {
    name: 'a restart goes back behind a compaction',
    mistake: 'the newest revision is that of the newest record',
    simulation: 'keys',
    edits: [
      {
        file: 'src/mvcc/store.ts',
        find: 'Math.max(restore.newestMain, finished ?? 0, scheduled ?? 0)',
        replace: 'restore.newestMain',
      },
      // A database of an older version, which lacks the deletion at the compact revision itself.
      {
        file: 'src/mvcc/index/key-index.ts',
        find: 'if (this.isLive(id) || main === revision) return true;',
        replace: 'if (this.isLive(id)) return true;',
      },
    ],
    says: /^rule 4: the database is at index/,
  },
  {
    name: 'names of requests begin anew with each start',
    mistake: 'nobody waits for the requests of an earlier run',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/state/request-ids.ts',
        find: 'this.counter = (Math.floor(wallMs) % 2 ** 40) * 256;',
        replace: 'this.counter = wallMs * 0;',
      },
    ],
    says: /^request .* is in the log at/,
  },
  {
    name: 'a leader that was replaced revokes leases',
    mistake: 'who led a moment ago still leads',
    simulation: 'cluster leases',
    edits: [
      {
        file: 'src/server/leases/lease-keeper.ts',
        find: 'this.ports.confirmLeadership((leads) => {',
        replace: '((done: (leads: boolean) => void) => done(true))((leads) => {',
      },
      {
        file: 'src/server/leases/lease-keeper.ts',
        find: '(this.expired.length > 0 || this.isCheckpointDue) && this.ports.mayDecide()',
        replace: 'this.expired.length > 0 || this.isCheckpointDue',
      },
    ],
    says: /^lease .*: early$/,
  },
  {
    name: 'a first start that was broken off waits for ever',
    mistake: 'where there is a log, there is a configuration',
    simulation: 'keys',
    edits: [
      {
        file: 'src/server/boot/boot.ts',
        find: 'return replay.snapshot.index === 0 && replay.hardState.commit === 0 && consistentIndex === 0;',
        replace: 'return false;',
      },
    ],
    says: /^none of \d+ starts has come to serve/,
  },
  {
    name: 'a request without an answer is proposed again',
    mistake: 'a leader that is gone has lost it, and the client should not have to care',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/requests/propose.ts',
        find: 'proposed: false,',
        replace: 'proposed: false, copy: entry, askedUs: sinceUs,',
      },
      {
        file: 'src/server/requests/propose.ts',
        find: 'if (!this.isOverdue(waiter, nowUs)) continue;',
        replace: `if (!this.isOverdue(waiter, nowUs)) {
        if (waiter.proposed && nowUs - waiter.askedUs > 1_000_000) {
          waiter.askedUs = nowUs;
          this.ports.propose([waiter.copy]);
        }
        continue;
      }`,
      },
    ],
    says: /^(request .* is in the log at|nobody can have written)/,
  },
  {
    name: 'an answer for the request of another member',
    mistake: 'the counter names a request, whoever has made it',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/state/request-ids.ts',
        find: 'if (id < this.lowest || id > this.highest) return undefined;',
        replace: 'id = this.lowest + BigInt.asUintN(COUNTER_BITS, id);',
      },
    ],
    says: /^(two writes have one revision|an answer is older)/,
  },
  {
    name: 'nobody hears of a failing disk behind a snapshot',
    mistake: 'what goes wrong with a received database concerns its sender',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/snapshots/snapshot-receiver.ts',
        find: 'if (this.isTaken || this.isInPlace) this.ports.onFatal(error);',
        replace: 'if (this.isTaken) this.ports.onFatal(error);',
      },
    ],
    says: /^rule 6/,
  },
  {
    name: 'watchers are told again what they had before a snapshot',
    mistake: 'the last revision that they had is taken for the next',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/mvcc/watch/watch.ts',
        find: 'watcher.next = Math.max(watcher.next, from);',
        replace: 'watcher.next = from;',
      },
      {
        file: 'src/mvcc/watch/watch.ts',
        find: 'this.disband(this.synced, this.store.currentRevision + 1);',
        replace: 'this.disband(this.synced, this.store.currentRevision);',
      },
    ],
    says: /^watcher \d: behind .* came/,
  },
  {
    name: 'a removed member is back after a restart',
    mistake: 'it is noted among the removed, and stays among the members',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/cluster/membership.ts',
        find: "this.store.delete('members', hex(change.id));",
        replace: '',
      },
    ],
    says: /^m\d+ starts at entry \d+ with voters/,
  },
  {
    name: 'a received database takes its place before the log knows',
    mistake: 'first the data, then the record that says so',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/server/snapshots/snapshot-receiver.ts',
        find: 'const logged = then(() => keepPlace(() => free(undefined)));',
        replace: 'const logged = finish;',
      },
      {
        file: 'src/server/snapshots/snapshot-receiver.ts',
        find: 'disk.syncDirectory(paths.snapDir, finish);',
        replace: 'disk.syncDirectory(paths.snapDir, saved);',
      },
      {
        file: 'src/server/snapshots/snapshot-receiver.ts',
        find: "files.save(snapshot ?? fail('there is a snapshot to install'), saved);",
        replace: `const kept = then(() => keepPlace(() => free(undefined)));
    files.save(snapshot ?? fail('there is a snapshot to install'), kept);`,
      },
    ],
    says: /^rule 5: the database of snapshot \d+ is in place/,
  },
  {
    name: 'entries go into the state that a snapshot has replaced',
    mistake: 'the state is kept at the start, instead of asked for each time',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/server/state/apply.ts',
        find: 'get state() {\n        return ports.state();\n      },',
        replace: 'state: ports.state(),',
      },
      // Otherwise it would be closed.
      {
        file: 'src/server/state/state.ts',
        find: '    state.store.close();\n    state.backend.retire();\n',
        replace: '',
      },
    ],
    says: /^(behind entry|revision \d+ is published|entry \d+ made)/,
  },
  {
    name: 'a snapshot names the members of now',
    mistake: 'who is in the cluster is looked up when the database is ready to be sent',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/server/snapshots/snapshot-sender.ts',
        find: 'let snapshot: Snapshot | undefined;',
        replace: 'let snapshot: Snapshot | undefined;\n    let position = { index: 0, term: 0 };',
      },
      {
        file: 'src/server/snapshots/snapshot-sender.ts',
        find: '(pin) => {\n',
        replace: '(pin) => {\n        snapshot = snapshotCut(state(), position);\n',
      },
      {
        file: 'src/server/snapshots/snapshot-sender.ts',
        find: `const position = { index: backend.consistentIndex(), term: backend.consistentTerm() };
        snapshot = snapshotCut(state(), position);`,
        replace: 'position = { index: backend.consistentIndex(), term: backend.consistentTerm() };',
      },
    ],
    says: /^m\d+ sends a snapshot of entry/,
  },
  {
    name: 'an older snapshot is recorded behind a received one',
    mistake: 'whoever began to write a snapshot also ends it',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/server/snapshots/own-snapshots.ts',
        find: 'else if (index < this.receivedIndex) this.endWriting();',
        replace: '',
      },
    ],
    says: /^rule 5: snapshot \d+ is recorded behind/,
  },
  {
    name: 'a new member that died early is refused for ever',
    mistake: 'whom the cluster knows has lost its data',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/server/boot/join.ts',
        find: 'if (local.clientUrls.length > 0 && local.id !== this.ports.startedAs) {',
        replace: 'if (local.clientUrls.length > 0) {',
      },
      // Without these, the member would wait for a leader instead of being refused.
      {
        file: 'src/server/boot/boot.ts',
        find: 'replay.hardState.term > 0 && this.options.member.join === undefined',
        replace: 'false',
      },
      {
        file: 'src/server/boot/boot.ts',
        find: '!this.needsBootstrap(replay)',
        replace: 'false',
      },
      // Since then a member also waits for a configuration before it tells of itself.
      {
        file: 'src/server/replication/replicated-log.ts',
        find: 'return this.raft.isVoter(this.raft.lead) && this',
        replace: 'return this.raft.lead !== NO_MEMBER && this',
      },
    ],
    says: /^it does not start: member [0-9a-f]+ has already been bootstrapped/,
  },
];
