// Planted bugs about who may do what, and about space: users, tokens, alarms, defragmentation.

import type { Bug } from './bug.js';

export const ACCESS_BUGS: readonly Bug[] = [
  {
    name: 'a role that has changed keeps its old rights',
    mistake: 'users are forgotten when something changes, and what their roles may do is not',
    simulation: 'keys',
    edits: [
      {
        file: 'src/auth/auth-store.ts',
        find: 'this.users.clear();\n    this.rightsOfRoles.clear();',
        replace: 'this.users.clear();',
      },
    ],
    says: /^(u\d may(,| not,) and|entry \d+ changes keys, and u\d may not)/,
  },
  {
    name: 'a write has the rights of the moment in which it came',
    mistake: 'who was let in once need not be looked at again',
    simulation: 'keys',
    edits: [
      {
        file: 'src/auth/auth-store.ts',
        find: 'if (who.authRevision < this.currentRevision) return Errors.authOldRevision;',
        replace: '',
      },
    ],
    says: /^entry \d+ changes keys, and revision \d+ of the users/,
  },
  {
    name: 'a token outlives its password',
    mistake: 'a password is for logging in, and he who has a token has done that',
    simulation: 'keys',
    edits: [
      {
        file: 'src/auth/auth-store.ts',
        find: "this.tokens.forgetUser(name);\n    this.log.info('changed a password",
        replace: "this.log.info('changed a password",
      },
    ],
    says: /^u\d may not, and does/,
  },
  {
    name: 'a watcher outlives its permission',
    mistake: 'a watcher needs only a valid login to continue',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/api/grpc/watch-access.ts',
        find: 'if (refusal === undefined) {',
        replace: 'if (refusal === undefined || watcher.authRevision > 0) {',
      },
    ],
    says: /^u\d receives (events|progress) without access/,
  },
  {
    name: 'a watcher misses a removal in a snapshot',
    mistake: 'a stream follows only the auth store that it began with',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/api/grpc/watch-access.ts',
        find: 'this.stream = stream;',
        replace: 'this.stream = stream;\nthis.firstAuth = server.state.auth;',
      },
      {
        file: 'src/api/grpc/watch-access.ts',
        find: 'allows(watcher: Watcher): boolean {',
        replace:
          'allows(watcher: Watcher): boolean {\nif (this.firstAuth !== this.server.state.auth) return true;',
      },
      {
        file: 'src/api/grpc/watch-access.ts',
        find: 'review(): void {',
        replace: 'review(): void {\nif (this.firstAuth !== this.server.state.auth) return;',
      },
    ],
    says: /^\w+ receives (events|progress) without access/,
  },
  {
    name: 'a paused watcher that skips a compaction',
    mistake: 'after a new grant, it continues from the oldest revision that is left',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/api/grpc/watch-access.ts',
        find: 'this.stream.resume(this.parked.splice(0));',
        replace:
          'for (const one of this.parked) one.next = Math.max(one.next, this.server.state.store.compactRevision);\nthis.stream.resume(this.parked.splice(0));',
      },
    ],
    says: /^watcher \d: (behind .* came|progress .* without)/,
  },
  {
    name: 'a paused watcher that gets progress',
    mistake: 'only events need the permission',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/api/grpc/watch.ts',
        find: 'isUpToDate = this.server.watch.isUpToDate(watcher) && this.access.allows(watcher);',
        replace: 'isUpToDate = this.server.watch.isUpToDate(watcher);',
      },
    ],
    says: /^u\d receives progress without access/,
  },
  {
    name: 'a login with a password that was changed meanwhile',
    mistake: 'what was right when it was compared is right when the login is applied',
    simulation: 'keys',
    edits: [
      {
        file: 'src/server/requests/authentication.ts',
        find: 'if (isEtcdError(outcome) || !isStale) answer(outcome);',
        replace: 'if (isEtcdError(outcome) || !isStale || attemptsLeft > 0) answer(outcome);',
      },
    ],
    says: /^u\d logs in at entry/,
  },
  {
    name: 'a defragmentation loses what came meanwhile',
    mistake: 'a copy of everything is complete when it is written',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/storage/backend/defragmentation.ts',
        find: 'if (isLast) this.finish();\n        else this.nextRound(sizeBytes);',
        replace: 'this.finish();',
      },
    ],
    says: /^rule 4: a database of entry \d+ is defragmented/,
  },
  {
    name: 'a defragmented database takes its place before it is durable',
    mistake: 'its pages were synced as they were written, and its length is thought to be, too',
    simulation: 'keys',
    edits: [
      {
        file: 'src/storage/backend/defragmentation.ts',
        find: 'const cut = this.then(() => file.sync(synced));',
        replace: 'const cut = synced;',
      },
    ],
    says: /^rule 4: a defragmented database/,
  },
  {
    name: 'an alarm closes the member that has raised it',
    mistake: 'who has space may go on',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/state/apply-cluster.ts',
        find: 'if (request.alarm === 0) return',
        replace: 'if (request.alarm === 0 || request.memberId !== state.membership.localId) return',
      },
    ],
    says: /^(entry \d+ changes keys, and there is no space|the alarms behind|the users or alarms)/,
  },
  {
    name: 'a start forgets an alarm',
    mistake: 'the table in memory is thought to be filled by the log',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/server/state/alarms.ts',
        find: 'this.raised.set(key, decodeAlarmMember(fromLatin1(key)));',
        replace: '',
      },
    ],
    says: /^(entry \d+ changes keys, and there is no space|the alarms behind|the users or alarms)/,
  },
];
