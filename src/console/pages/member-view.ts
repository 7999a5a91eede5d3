// A member of the cluster on its card: its part, its room, how far it is.

import { type Content, type Element, element } from './element.js';
import { type ClusterState, hexOf, type Member } from './members.js';
import { countOf, countText, sizeText } from '../format/quantities.js';
import { freeBytes } from './upkeep.js';

/** Of the quota: from here on somebody should look after it. */
const FULL_SHARE = 0.8;

export function memberView(member: Member, state: ClusterState, onDefragment: () => void): Element {
  const { id, name, status, urls, isHere, isLearner } = member;
  const isLeader = id === state.leader;
  const role =
    status === undefined ? 'unreachable' : isLeader ? 'leader' : isLearner ? 'learner' : 'follower';
  const isIll = state.alarms.some(({ memberId }) => memberId === id);
  const health = status === undefined ? 'silent' : isIll ? 'ill' : 'well';
  const where = urls.join(', ') || 'any address: it advertises no client URL';
  return element(
    'li',
    { key: id },
    element(
      'header',
      {},
      element('h3', { class: `pulse ${health}` }, name),
      element('span', { class: 'quiet' }, isHere ? `${role}, serving this page` : role),
    ),
    status === undefined
      ? element('p', { class: 'quiet' }, `This browser cannot reach the member at ${where}.`)
      : [spaceView(member, onDefragment), factsView(member, state)],
  );
}

function spaceView(member: Member, onDefragment: () => void): Content {
  const size = Number(member.status?.dbSize ?? 0);
  const quota = Number(member.status?.dbSizeQuota ?? 0);
  const free = freeBytes(member);
  const share = quota > 0 ? Math.min(1, size / quota) : 0;
  const limit = quota > 0 ? ` of ${sizeText(quota)}` : '';
  const style = { '--share': share, '--used': size > 0 ? 1 - free / size : 0 };
  return element(
    'div',
    { class: share >= FULL_SHARE ? 'space full' : 'space' },
    element('p', {}, `Database ${sizeText(size)}${limit}`),
    element('div', { class: 'bar', style }, element('i', {})),
    element('p', { class: 'quiet' }, `${sizeText(free)} free for reuse`),
    element('button', { onclick: onDefragment }, 'Defragment …'),
  );
}

function factsView({ id, status, urls }: Member, { members }: ClusterState): Element {
  const applied = Number(status?.raftAppliedIndex ?? 0);
  const newest = Math.max(...members.map((one) => Number(one.status?.raftIndex ?? 0)));
  const behind = newest - applied;
  const facts: [string, string][] = [
    ['Version', status?.version ?? ''],
    ['Raft index', countText(applied)],
    ['Lag', behind > 0 ? countOf(behind, 'entry', 'entries') : 'no permissions'],
    ['Term', countText(Number(status?.raftTerm ?? 0))],
    ['ID', hexOf(id)],
    ['Client URLs', urls.join(' ')],
  ];
  return element(
    'dl',
    { class: 'facts' },
    facts.map(([name, text]) =>
      element('div', {}, element('dt', {}, name), element('dd', {}, text)),
    ),
  );
}
