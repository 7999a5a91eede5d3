// Planted bugs of several members that agree: votes, the log, the commit, reads, who is a member.

import type { Bug } from './bug.js';

export const RAFT_BUGS: readonly Bug[] = [
  {
    name: 'a vote leaves before it is durable',
    mistake: 'only what brings entries is thought to need the disk',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/core.ts',
        find: 'if (waitsForDisk || type === Kind.voteResp || type === Kind.preVoteResp) {',
        replace: 'if (type === Kind.appResp || message.to === this.id) {',
      },
    ],
    says: /^rule 1: .* tells a vote/,
  },
  {
    name: 'an append is acknowledged before it is durable',
    mistake: 'only votes are thought to be promises',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/core.ts',
        find: 'if (waitsForDisk || type === Kind.voteResp || type === Kind.preVoteResp) {',
        replace: 'if (type === Kind.voteResp || message.to === this.id) {',
      },
    ],
    says: /^rule 1: .* acknowledges entry/,
  },
  {
    name: 'a leader counts its own entries before they are durable',
    mistake: 'they are in its log, and that is what is counted (etcd did so up to 3.5)',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/proposals.ts',
        find: `  const own = message(Kind.appResp, core.id);
  own.presence = Presence.index;
  own.index = log.lastIndex();
  core.send(own);
`,
        replace: `  core.tracker.get(core.id)?.maybeUpdate(log.lastIndex());
  maybeCommit(core);
`,
      },
      {
        file: 'src/raft/proposals.ts',
        find: "import { broadcastAppend } from './replication.js';",
        replace: "import { broadcastAppend, maybeCommit } from './replication.js';",
      },
    ],
    says: /^entry \d+ is committed, and durable on m\d only/,
  },
  {
    name: 'a candidate asks for votes before its own is durable',
    mistake: 'raft says that these messages may leave at once',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/consensus/driver.ts',
        find: 'if (append?.hardState !== undefined && asksForVotes(messages)) {',
        replace: 'if (append === undefined && asksForVotes(messages)) {',
      },
    ],
    says: /^rule 1: .* tells a vote/,
  },
  {
    name: 'a restart forgets the vote',
    mistake: 'a member that starts follows nobody, so it has voted for nobody',
    simulation: 'cluster',
    edits: [{ file: 'src/raft/raft.ts', find: 'core.vote = state.vote;', replace: '' }],
    says: /^rule 1: a vote .* is taken back/,
  },
  {
    name: 'a vote for a log that is too short',
    mistake: 'a newer last term is better, so an equal one is as good',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/log.ts',
        find: 'lastTerm > ours || (lastTerm === ours && lastIndex >= this.lastIndex())',
        replace: 'lastTerm >= ours',
      },
    ],
    says: /^leader completeness/,
  },
  {
    name: 'entries of an earlier term commit by counting',
    mistake: 'what a majority has is committed',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/raft/log.ts',
        find: 'if (term === 0 || index <= this.committed || !this.matches(term, index)) return false;',
        replace: 'if (term === 0 || index <= this.committed || index === Infinity) return false;',
      },
    ],
    says: /^m\d+ leads .* by counting$/,
  },
  {
    name: 'a heartbeat commits what does not match',
    mistake: 'the leader tells its commit, the follower takes as much as it has',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/replication.ts',
        find: 'heartbeat.commit = Math.min(progress.match, core.log.committed);',
        replace: 'heartbeat.commit = core.log.committed;',
      },
      {
        file: 'src/raft/follower.ts',
        find: 'core.log.commitTo(heartbeat.commit);',
        replace: 'core.log.commitTo(Math.min(heartbeat.commit, core.log.lastIndex()));',
      },
      {
        file: 'src/server/origin/message-checks.ts',
        find: "commit <= raft.lastIndex ? 'accept' : 'lost'",
        replace: "commit >= 0 ? 'accept' : 'lost'",
      },
    ],
    says: /^committed entry .* is another one/,
  },
  {
    name: 'a change of the members takes effect when it is proposed',
    mistake: 'as the thesis has it, but at the leader alone',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/proposals.ts',
        find: 'core.pendingConfIndex = core.log.lastIndex() + position;',
        replace:
          'core.pendingConfIndex = core.log.lastIndex() + position;\n      applyChange(core, change);',
      },
      {
        file: 'src/raft/proposals.ts',
        find: "import { broadcastAppend } from './replication.js';",
        replace:
          "import { broadcastAppend } from './replication.js';\nimport { applyChange } from './membership.js';",
      },
    ],
    says: /^m\d+ has other members/,
  },
  {
    name: 'a leader answers reads without asking the others',
    mistake: 'the quorum check is taken for a lease',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/read-index.ts',
        find: 'if (core.settings.leaseReads ||',
        replace: 'if (core.settings.checkQuorum ||',
      },
    ],
    says: /^m\d+ answers a read, and \d+ others/,
  },
  {
    name: 'the sender of a read confirms it without a quorum',
    mistake: 'what holds for three voters is taken to hold for five, and for learners',
    simulation: 'cluster',
    edits: [{ file: 'src/raft/read-index.ts', find: "=== 'VoteWon'", replace: "!== 'VoteLost'" }],
    says: /^m\d+ answers a read, and \d+ others/,
  },
  {
    name: 'a read joins the round under way',
    mistake: 'one round serves all who wait when it ends',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/server/requests/read.ts',
        find: 'this.waiting.push(answer);\n    if (this.waiting.length === 1) this.ports.scheduleTurn();',
        replace:
          'if (this.asking.length > 0) this.asking[0].readers.push(answer);\n' +
          '    else if (this.waiting.push(answer) === 1) this.ports.scheduleTurn();',
      },
    ],
    says: /^an answer is older/,
  },
  {
    name: 'a follower reads before it has applied',
    mistake: 'the leader has confirmed the read, so it may be answered',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/requests/read.ts',
        find: 'if (index <= this.ports.appliedIndex()) finish(round, undefined);\n    else this.confirmed.push(round);',
        replace: 'finish(round, undefined);',
      },
    ],
    says: /^an answer is older/,
  },
  {
    name: 'an append commits entries behind its own',
    mistake: 'the commit is cut at the end of the log, not at the end of what came',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/raft/log.ts',
        find: 'this.commitTo(Math.min(append.commit, last));',
        replace: 'this.commitTo(Math.min(append.commit, this.lastIndex()));',
      },
      // Harmless as long as the first append that fits brings the entry that differs.
      {
        file: 'src/raft/replication.ts',
        find: 'const slice = windowFull ? []',
        replace: "const slice = windowFull || progress.state === 'StateProbe' ? []",
      },
    ],
    says: /^committed entry .* is another one/,
  },
  {
    name: 'an append goes on top of an entry that differs',
    mistake: 'a follower refuses gaps, and nothing else',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/raft/log.ts',
        find: 'if (!this.matches(prevTerm, prevIndex)) return undefined;',
        replace: 'if (prevIndex > this.lastIndex()) return undefined;',
      },
    ],
    says: /^(committed entry .* is another one|log matching)/,
  },
  {
    name: 'an old append cuts off newer entries',
    mistake: 'an append replaces whatever stands behind its place, instead of what differs',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/raft/log.ts',
        find: 'const conflict = this.findConflict(entries);',
        replace: 'const conflict = entries[0]?.index ?? 0;',
      },
    ],
    says: /^m\d+ writes entry \d+ again, and takes back/,
  },
  {
    name: 'a learner counts in a quorum',
    mistake: 'a majority of those who are replicated to',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/raft/tracker.ts',
        find: 'return jointCommitted(incoming, outgoing, this.matchOf);',
        replace:
          'const all = incoming.length > 0 ? this.members.map(({ id }) => id) : incoming;\n' +
          '    return jointCommitted(all, outgoing, this.matchOf);',
      },
    ],
    says: /^entry \d+ is committed, and durable on .* only/,
  },
  {
    name: 'two changes of the members at once',
    mistake: 'each is checked when it is applied, so they may follow each other',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/raft/proposals.ts',
        find: 'if (core.pendingConfIndex > applied) {',
        replace: 'if (core.pendingConfIndex > applied && core.tracker.isJoint()) {',
      },
      {
        file: 'src/server/membership/reconfigure.ts',
        find: 'raft.pendingConfIndex > raft.appliedIndex || raft.leadTransferee !== 0n',
        replace: 'raft.leadTransferee !== 0n',
      },
    ],
    says: /^m\d+ proposes a change of the members .* is not applied/,
  },
  {
    name: 'a new leader answers reads before its first commit',
    mistake: 'the round of heartbeats is thought to be enough',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/raft/read-index.ts',
        find: '} else if (core.hasCommittedInTerm()) {',
        replace: '} else if (core.log.committed > 0) {',
      },
    ],
    says: /^m\d+ answers a read before it has committed/,
  },
  {
    name: 'a proposal that was passed on comes back as a forgery',
    mistake: 'nobody else speaks in our name',
    simulation: 'cluster unrest',
    edits: [
      {
        file: 'src/raft/messages.ts',
        find: 'if (candidate.from === self && !FORWARDED_KINDS.has(candidate.type)) {',
        replace: 'if (candidate.from === self) {',
      },
    ],
    says: /^a member sends what none may send: sender is the local member/,
  },
];
