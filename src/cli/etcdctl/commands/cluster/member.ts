// `member`: who belongs to the cluster, and changes of it.

import type { MemberAddResponse } from '../../../../wire/gen/etcdserverpb.js';
import { urlsComplaint } from '../../../../cluster/peer-urls.js';
import { badArguments, ExitCode, Failure, onlyOperand } from '../../../command/failure.js';
import { isSerializable } from '../../../keys/range-request.js';
import { parseInteger, quote } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';

export async function add(call: Invocation): Promise<void> {
  const [name, ...more] = call.operands;
  if (name === undefined) throw badArguments('member name not provided');
  if (more.length > 0) {
    const urls = call.operands.filter((operand) => /^http/i.test(operand));
    const hints = urls.map((url) => `, did you mean --peer-urls=${url}`);
    throw badArguments(`too many arguments${hints.join('')}`);
  }
  const peerUrls = peerUrlsOf(call);
  const isLearner = call.flags.boolean('learner');
  const client = await call.connect('memberAdd');
  refuseUrls(peerUrls);
  const response = await client.rpc.cluster.memberAdd({ peerUrls, isLearner }, call.limit);
  call.print('memberAdd', { response });
  if (call.format === 'simple') printSettings(call, name, response);
}

function peerUrlsOf(call: Invocation): string[] {
  const text = call.flags.text('peer-urls');
  if (text === '') throw badArguments('member peer urls not provided');
  return text.split(',');
}

/** Judged here, since a member that applies others would fail. */
function refuseUrls(urls: readonly string[]): void {
  const complaint = urlsComplaint(urls);
  if (complaint !== undefined) throw new Failure(ExitCode.error, complaint);
}

/** What the new member must be started with. */
function printSettings(call: Invocation, name: string, response: MemberAddResponse): void {
  const cluster = response.members.flatMap((member) => {
    const itsName = member.id === response.member?.id ? name : member.name;
    return member.peerUrls.map((url) => `${itsName}=${url}`);
  });
  const peerUrls = call.flags.text('peer-urls');
  call.say('');
  call.say(`ETCD_NAME=${quote(name)}`);
  call.say(`ETCD_INITIAL_CLUSTER=${quote(cluster.join(','))}`);
  call.say(`ETCD_INITIAL_ADVERTISE_PEER_URLS=${quote(peerUrls)}`);
  call.say('ETCD_INITIAL_CLUSTER_STATE="existing"');
}

function memberOperand(call: Invocation): bigint {
  const operand = onlyOperand(call, 'member ID is not provided');
  const id = parseInteger(operand, { base: 16, unsigned: true });
  if (typeof id === 'string') throw badArguments(`bad member ID arg (${id}), expecting ID in Hex`);
  return id;
}

export async function remove(call: Invocation): Promise<void> {
  const id = memberOperand(call);
  const client = await call.connect('memberRemove');
  const response = await client.rpc.cluster.memberRemove({ id }, call.limit);
  call.print('memberRemove', { id, response });
}

export async function update(call: Invocation): Promise<void> {
  const id = memberOperand(call);
  const peerUrls = peerUrlsOf(call);
  const client = await call.connect('memberUpdate');
  refuseUrls(peerUrls);
  const response = await client.rpc.cluster.memberUpdate({ id, peerUrls }, call.limit);
  call.print('memberUpdate', { id, response });
}

export async function promote(call: Invocation): Promise<void> {
  const id = memberOperand(call);
  const client = await call.connect('memberPromote');
  const response = await client.rpc.cluster.memberPromote({ id }, call.limit);
  call.print('memberPromote', { id, response });
}

export async function list(call: Invocation): Promise<void> {
  const linearizable = !isSerializable(call.flags);
  const client = await call.connect('memberList');
  const response = await client.rpc.cluster.memberList({ linearizable }, call.limit);
  call.print('memberList', { response });
}
