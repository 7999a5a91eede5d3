// The two small kinds of scenarios: majorities (raft/quorum) and configuration changes
// (raft/confchange). They exercise pure functions, without members or messages.

import {
  type ChangeContext,
  enterJoint,
  leaveJoint,
  simpleChange,
} from '../../../src/raft/confchange.js';
import { describeConfiguration } from '../../../src/raft/describe.js';
import { describeMembers, describeQuorum } from './raft-describe.js';
import {
  type AckedBy,
  jointCommitted,
  jointVote,
  majorityCommitted,
  majorityVote,
} from '../../../src/raft/quorum.js';
import { EMPTY_MEMBERSHIP, type Membership } from '../../../src/raft/tracker.js';
import { type Directive, ScenarioSyntaxError } from './raft-datadriven.js';
import { CommandError } from './raft-environment.js';
import { parseChanges } from './raft-interaction.js';

const CONF_CHANGE_INFLIGHT = 10;

interface QuorumCase {
  readonly incoming: readonly bigint[];
  readonly outgoing: readonly bigint[];
  readonly isJoint: boolean;
  readonly voters: readonly bigint[];
  /** By voter; no entry where nothing is known. */
  readonly given: ReadonlyMap<bigint, string>;
}

export function quorumRunner(): (directive: Directive) => string {
  return (directive) => {
    const found = quorumCase(directive);
    if (typeof found === 'string') return found;
    if (directive.command === 'committed') return committedText(found);
    if (directive.command === 'vote') return voteText(found);
    throw new ScenarioSyntaxError(`unknown command: ${directive.command}`);
  };
}

function quorumCase(directive: Directive): QuorumCase | string {
  const listOf = (key: string) => directive.args.find((one) => one.key === key)?.values ?? [];
  const idsOf = (values: readonly string[]) =>
    ascending(values.filter((one) => one !== 'zero' && one !== '').map(BigInt));
  const isJoint = directive.args.some((one) => one.key === 'cfgj');
  const inOrder = [...listOf('cfg'), ...listOf('cfgj')]
    .filter((one) => one !== 'zero' && one !== '')
    .map(BigInt);
  const order = [...new Set(inOrder)];
  const inputs = listOf(directive.command === 'vote' ? 'votes' : 'idx').filter((one) => one !== '');
  if (inputs.length !== order.length) {
    const voters = ascending(order).map((id) => `${id}:{}`);
    const shown = inputs.map((one) => VOTE_NUMBERS[one] ?? one);
    const mismatch = `map[${voters.join(' ')}]: [${shown.join(' ')}]`;
    return `error: mismatched input (explicit or _) for voters ${mismatch}`;
  }
  const given = new Map<bigint, string>();
  order.forEach((id, at) => {
    const value = inputs[at] ?? '_';
    if (value !== '_') given.set(id, value);
  });
  return {
    incoming: idsOf(listOf('cfg')),
    outgoing: idsOf(listOf('cfgj')),
    isJoint,
    voters: ascending(order),
    given,
  };
}

/** How the mismatch error shows inputs: votes as numbers, "nothing known" as 0. */
const VOTE_NUMBERS: Readonly<Record<string, string>> = { y: '2', n: '1', _: '0' };

function committedText({ incoming, outgoing, isJoint, voters, given }: QuorumCase): string {
  const ackedBy: AckedBy = (id) => {
    const value = given.get(id);
    return value === undefined ? undefined : Number(value);
  };
  const index = isJoint
    ? jointCommitted(incoming, outgoing, ackedBy)
    : majorityCommitted(incoming, ackedBy);
  let text = describeQuorum(voters, ackedBy);
  const swapped = jointCommitted(outgoing, incoming, ackedBy);
  if (isJoint && swapped !== index) text += `${indexText(swapped)} <-- via symmetry\n`;
  if (!isJoint) {
    const zero = jointCommitted(incoming, [], ackedBy);
    const self = jointCommitted(incoming, incoming, ackedBy);
    if (zero !== index) text += `${indexText(zero)} <-- via zero-joint quorum\n`;
    if (self !== index) text += `${indexText(self)} <-- via self-joint quorum\n`;
  }
  return `${text}${indexText(index)}\n`;
}

function voteText({ incoming, outgoing, isJoint, given }: QuorumCase): string {
  const votes = new Map([...given].map(([id, value]) => [id, value === 'y']));
  if (!isJoint) return `${majorityVote(incoming, votes)}\n`;
  const result = jointVote(incoming, outgoing, votes);
  const swapped = jointVote(outgoing, incoming, votes);
  return `${swapped === result ? '' : `${swapped} <-- via symmetry\n`}${result}\n`;
}

export function confChangeRunner(): (directive: Directive) => string {
  let membership: Membership = EMPTY_MEMBERSHIP;
  let lastIndex = 0;
  return (directive) => {
    const context: ChangeContext = {
      limits: { inflightMessagesMax: CONF_CHANGE_INFLIGHT, inflightBytesMax: 0 },
      lastIndex,
    };
    lastIndex += 1;
    const next = runChange(membership, directive, context);
    if (typeof next === 'string') return `${next}\n`;
    membership = next;
    const { configuration, members } = membership;
    return `${describeConfiguration(configuration)}\n${describeMembers(members)}`;
  };
}

function runChange(
  membership: Membership,
  directive: Directive,
  context: ChangeContext,
): Membership | string {
  const { command, input, args } = directive;
  try {
    const changes = parseChanges(input);
    if (command === 'simple') return simpleChange(membership, changes, context);
    if (command === 'enter-joint') {
      const autoLeave = args.find((one) => one.key === 'autoleave')?.values[0] === 'true';
      return enterJoint(membership, { changes, autoLeave }, context);
    }
    if (command !== 'leave-joint') return 'unknown command';
    return changes.length > 0 ? 'this command takes no input' : leaveJoint(membership);
  } catch (error) {
    if (error instanceof CommandError) return error.message;
    throw error;
  }
}

function ascending(ids: readonly bigint[]): bigint[] {
  return [...new Set(ids)].sort((a, b) => (a < b ? -1 : 1));
}

function indexText(index: number): string {
  return index === Infinity ? '∞' : String(index);
}
