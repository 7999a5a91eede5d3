// The commands of interaction scenarios: what each does to the environment.
//
// The words of commands, options and errors are those of etcd's rafttest (raft 3.7), because its
// files are run unchanged. Two commands are ours: read-index and report-snapshot.

import { describeEntries, describeMembers, describeMessage } from './raft-describe.js';
import { type RaftOptions, StepRefusals } from '../../../src/raft/raft.js';
import {
  type ConfChange,
  type ConfChangeSingle,
  ConfChangeTransition,
  ConfChangeType,
  type ConfChangeV2,
  newConfChange,
  newConfChangeSingle,
  MessageTypeDescription,
  newConfChangeV2,
  newConfState,
  newSnapshot,
} from '../../../src/wire/gen/raftpb.js';
import { type Argument, type Directive, ScenarioSyntaxError } from './raft-datadriven.js';
import {
  bootSnapshot,
  CommandError,
  ELECTION_TICKS,
  Environment,
  HEARTBEAT_TICKS,
  type Member,
  type MemberOptions,
  type Recipient,
  snapshotMessage,
} from './raft-environment.js';
import { levelNames } from './raft-output.js';

type Command = (environment: Environment, directive: Directive) => void;

export interface Interaction {
  readonly environment: Environment;
  /** Runs a directive; answers what it prints. */
  readonly run: (directive: Directive) => string;
}

/** The runner of interaction files. */
export function interactionRunner(): (directive: Directive) => string {
  return openInteraction({}).run;
}

/** `base`: options of every member that are not the scenarios' usual ones. */
export function openInteraction(base: Partial<RaftOptions>): Interaction {
  const environment = new Environment(base);
  const { output } = environment;
  const run = (directive: Directive) => {
    output.take();
    try {
      const command = COMMANDS[directive.command];
      if (command === undefined) throw new CommandError('unknown command');
      command(environment, directive);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      if (output.isQuiet()) return error.message;
      output.write(error.message);
    }
    const text = output.take();
    return text === '' ? 'ok' : text;
  };
  return { environment, run };
}

const COMMANDS: Readonly<Record<string, Command>> = {
  _breakpoint: () => undefined,
  'add-nodes': addNodes,
  campaign: (environment, directive) => memberOf(environment, directive).raft.campaign(),
  compact,
  'deliver-msgs': deliverMessages,
  'process-ready': (environment, directive) =>
    forEachMember(environment, directive, 'handling Ready', (one) => environment.processReady(one)),
  'process-append-thread': (environment, directive) =>
    forEachMember(environment, directive, 'processing append thread', (one) =>
      environment.processAppend(one),
    ),
  'process-apply-thread': (environment, directive) =>
    forEachMember(environment, directive, 'processing apply thread', (one) =>
      environment.processApply(one),
    ),
  'log-level': (environment, directive) => setLevel(environment, directive.args[0]?.key ?? ''),
  'raft-log': (environment, directive) => printLog(environment, memberOf(environment, directive)),
  'raft-state': printState,
  'set-randomized-election-timeout': (environment, directive) =>
    memberOf(environment, directive).raft.setElectionTimeout(
      numberOf(argument(directive, 'timeout')),
    ),
  stabilize,
  status: (environment, directive) => {
    const { raft } = memberOf(environment, directive);
    if (raft.role === 'StateLeader') environment.output.write(describeMembers(raft.members));
  },
  'tick-election': (environment, directive) =>
    ticks(memberOf(environment, directive), ELECTION_TICKS),
  'tick-heartbeat': (environment, directive) =>
    ticks(memberOf(environment, directive), HEARTBEAT_TICKS),
  'transfer-leadership': (environment, directive) => {
    const from = environment.member(numberOf(argument(directive, 'from')));
    from.raft.transferLeadership(BigInt(argument(directive, 'to')));
  },
  'forget-leader': (environment, directive) => memberOf(environment, directive).raft.forgetLeader(),
  'send-snapshot': (environment, directive) => {
    const [from, to] = ids(directive);
    const install = snapshotMessage(environment.member(from ?? 0), to ?? 0);
    environment.messages.push(install);
    environment.output.write(describeMessage(install));
  },
  propose: (environment, directive) => {
    const word = directive.args[1]?.key ?? '';
    const data = new Uint8Array(Buffer.from(word, 'utf8'));
    refusedIfNot(memberOf(environment, directive).raft.propose(data));
  },
  'propose-conf-change': proposeConfChange,
  'read-index': (environment, directive) => {
    const context = new Uint8Array(Buffer.from(directive.args[1]?.key ?? '', 'utf8'));
    memberOf(environment, directive).raft.readIndex(context);
  },
  'report-snapshot': (environment, directive) => {
    const [on, about] = ids({ ...directive, args: directive.args.slice(0, 2) });
    const isOk = directive.args[2]?.key === 'finish';
    environment.member(on ?? 0).raft.reportSnapshot(BigInt(about ?? 0), isOk);
  },
  'report-unreachable': (environment, directive) => {
    const [on, about] = ids(directive);
    environment.member(on ?? 0).raft.reportUnreachable(BigInt(about ?? 0));
  },
};

function addNodes(environment: Environment, directive: Directive): void {
  const count = numberOf(directive.args[0]?.key ?? '');
  const options: { -readonly [K in keyof MemberOptions]: MemberOptions[K] } = {
    asyncStorage: false,
  };
  const voters: bigint[] = [];
  const learners: bigint[] = [];
  let index = 0;
  let data: Uint8Array | undefined;
  for (const { key, values } of directive.args.slice(1)) {
    for (const value of values) {
      if (key === 'voters') voters.push(BigInt(value));
      if (key === 'learners') learners.push(BigInt(value));
      if (key === 'index') index = options.applied = numberOf(value);
      if (key === 'content') data = new Uint8Array(Buffer.from(value, 'utf8'));
      if (key === 'inflight') options.inflightMessagesMax = numberOf(value);
      if (key === 'max-committed-size-per-ready') options.committedBytesMax = numberOf(value);
      if (key === 'async-storage-writes') options.asyncStorage = booleanOf(value);
      if (key === 'prevote') options.preVote = booleanOf(value);
      if (key === 'checkquorum') options.checkQuorum = booleanOf(value);
      if (key === 'step-down-on-removal') options.stepDownOnRemoval = booleanOf(value);
      if (key === 'disable-conf-change-validation') {
        options.disableConfChangeValidation = booleanOf(value);
      }
      if (key === 'read-only') options.leaseReads = leaseReadsOf(value);
    }
  }
  const isBootstrapped =
    voters.length > 0 || learners.length > 0 || index > 0 || data !== undefined;
  if (isBootstrapped && index <= 1) {
    throw new CommandError('index must be specified as > 1 due to bootstrap');
  }
  const confState = newConfState({ voters, learners, autoLeave: false });
  const snapshot = isBootstrapped ? bootSnapshot({ index, confState, data }) : newSnapshot();
  for (let i = 0; i < count; i++) environment.addMember(options, snapshot, isBootstrapped);
}

function leaseReadsOf(value: string): boolean {
  if (value === 'safe') return false;
  if (value === 'lease-based') return true;
  throw new CommandError(`invalid read-only option "${value}"`);
}

function compact(environment: Environment, directive: Directive): void {
  const member = memberOf(environment, directive);
  const refusal = member.log.compact(numberOf(directive.args[1]?.key ?? ''));
  if (refusal !== undefined) throw new CommandError(refusal);
  printLog(environment, member);
}

function deliverMessages(environment: Environment, directive: Directive): void {
  const recipients: Recipient[] = [];
  let kind: number | undefined;
  for (const { key, values } of directive.args) {
    if (values.length === 0) recipients.push({ id: numberOf(key), drop: false });
    for (const value of values) {
      if (key === 'drop') recipients.push({ id: numberOf(value), drop: true });
      if (key !== 'type') continue;
      kind = MessageTypeDescription.values.find(({ name }) => name === value)?.number;
      if (kind === undefined) throw new ScenarioSyntaxError(`unknown message type ${value}`);
    }
  }
  if (environment.deliver(recipients, kind) === 0) environment.output.write('no messages\n');
}

function stabilize(environment: Environment, directive: Directive): void {
  const { output } = environment;
  const { level } = output;
  const chosen = ids(directive);
  const wish = directive.args.find((one) => one.key === 'log-level')?.values[0];
  try {
    if (wish !== undefined) setLevel(environment, wish);
    environment.stabilize(
      chosen.length === 0 ? environment.members : chosen.map((id) => environment.member(id)),
    );
  } finally {
    output.level = level;
  }
}

function setLevel(environment: Environment, name: string): void {
  if (environment.output.setLevel(name)) return;
  throw new CommandError(`log levels must be either of ${levelNames()}`);
}

function printLog(environment: Environment, { log }: Member): void {
  const first = log.firstIndex();
  const last = log.lastIndex();
  if (last < first) {
    environment.output.write(`log is empty: first index=${first}, last index=${last}`);
    return;
  }
  const entries = log.entries(first, last + 1, Infinity);
  if (typeof entries === 'string') throw new CommandError(entries);
  environment.output.write(describeEntries(entries));
}

function printState(environment: Environment): void {
  for (const { id, raft } of environment.members) {
    const standing = raft.isVoter(BigInt(id)) ? '(Voter)' : '(Non-Voter)';
    const position = `Term:${raft.term} Lead:${raft.lead}`;
    environment.output.write(`${id}: ${raft.role} ${standing} ${position}\n`);
  }
}

function proposeConfChange(environment: Environment, directive: Directive): void {
  let isV1 = false;
  let transition: number = ConfChangeTransition.auto;
  for (const { key, values } of directive.args.slice(1)) {
    for (const value of values) {
      if (key === 'v1') isV1 = booleanOf(value);
      else if (key === 'transition') transition = transitionOf(value);
      else throw new CommandError(`unknown command ${key}`);
    }
  }
  const changes = parseChanges(directive.input);
  const { raft } = memberOf(environment, directive);
  refusedIfNot(raft.proposeConfChange(changeOf(changes, isV1, transition)));
}

function changeOf(
  changes: ConfChangeSingle[],
  isV1: boolean,
  transition: number,
): ConfChange | ConfChangeV2 {
  if (!isV1) return newConfChangeV2({ transition, changes });
  const only = changes[0];
  if (only === undefined || changes.length > 1 || transition !== ConfChangeTransition.auto) {
    throw new CommandError('v1 conf change can only have one operation and no transition');
  }
  return newConfChange({ type: only.type, nodeId: only.nodeId });
}

const CHANGE_LETTERS: Readonly<Record<string, number>> = {
  v: ConfChangeType.addNode,
  l: ConfChangeType.addLearnerNode,
  r: ConfChangeType.removeNode,
  u: ConfChangeType.updateNode,
};

/** `v1 l2 r3 u4` */
export function parseChanges(text: string): ConfChangeSingle[] {
  const tokens = text.trim() === '' ? [] : text.trim().split(' ');
  return tokens.map((token) => {
    if (token.length < 2) throw new CommandError(`unknown token ${token}`);
    const type = CHANGE_LETTERS[token[0] ?? ''];
    if (type === undefined) throw new CommandError(`unknown input: ${token}`);
    return newConfChangeSingle({ type, nodeId: BigInt(token.slice(1)) });
  });
}

function transitionOf(value: string): number {
  if (value === 'auto') return ConfChangeTransition.auto;
  if (value === 'implicit') return ConfChangeTransition.jointImplicit;
  if (value === 'explicit') return ConfChangeTransition.jointExplicit;
  throw new CommandError(`unknown transition ${value}`);
}

function refusedIfNot(isTaken: boolean): void {
  if (!isTaken) throw new CommandError(StepRefusals.proposalDropped);
}

function ticks({ raft }: Member, count: number): void {
  for (let i = 0; i < count; i++) raft.tick();
}

function forEachMember(
  environment: Environment,
  directive: Directive,
  title: string,
  run: (member: Member) => void,
): void {
  const members = ids(directive).map((id) => environment.member(id));
  for (const member of members) {
    if (members.length === 1) {
      run(member);
    } else {
      environment.output.write(`> ${member.id} ${title}\n`);
      environment.output.indented(() => run(member));
    }
  }
}

function memberOf(environment: Environment, directive: Directive): Member {
  return environment.member(numberOf(directive.args[0]?.key ?? ''));
}

/** The arguments without a value. */
function ids(directive: Directive): number[] {
  return directive.args
    .filter((one) => one.values.length === 0)
    .map((one: Argument) => numberOf(one.key));
}

function argument(directive: Directive, key: string): string {
  const value = directive.args.find((one) => one.key === key)?.values[0];
  if (value === undefined) throw new ScenarioSyntaxError(`missing argument ${key}`);
  return value;
}

function numberOf(text: string): number {
  if (!/^\d+$/.test(text)) throw new ScenarioSyntaxError(`not a number: ${text}`);
  return Number(text);
}

function booleanOf(text: string): boolean {
  if (['1', 't', 'T', 'TRUE', 'true', 'True'].includes(text)) return true;
  if (['0', 'f', 'F', 'FALSE', 'false', 'False'].includes(text)) return false;
  throw new ScenarioSyntaxError(`not a boolean: ${text}`);
}
