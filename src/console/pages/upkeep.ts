// What one does to a cluster that is full or ill: each thing behind a question that says what it
// will mean, and one at a time.

import { type Content, element } from './element.js';
import type { Alarm, ClusterState, Member } from './members.js';
import { Loading, type Surroundings } from './page.js';
import { countText, sizeText } from '../format/quantities.js';

export class Upkeep {
  private readonly surroundings: Surroundings;
  private readonly acting: Loading;
  /** What was done last. */
  private result = '';

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.acting = new Loading(surroundings);
  }

  compact(revision: number): void {
    this.ask({
      title: `Compact up to revision ${countText(revision)}`,
      words:
        'Compaction permanently discards earlier revisions and cancels watchers that still ' +
        'need them. Current keys and values are kept. The freed space is reused; defragment ' +
        'the members to shrink their database files.',
      verb: 'Compact',
      work: async () => {
        await this.call('kv/compaction', { revision, physical: true });
        return `Compacted revision ${countText(revision)}.`;
      },
    });
  }

  /** One after the other, the leader last. */
  defragment(members: readonly Member[], leader: string): void {
    const inOrder = members
      .filter(({ status }) => status !== undefined)
      .toSorted((a, b) => Number(a.id === leader) - Number(b.id === leader));
    const names = inOrder.map(({ name }) => name).join(', ');
    const free = inOrder.reduce((sum, member) => sum + freeBytes(member), 0);
    this.ask({
      title: `Defragment ${names}`,
      words:
        `Defragmentation rewrites the database files to release ${sizeText(free)} of free ` +
        'space. Go etcd members block requests during defragmentation, which can take ' +
        'minutes. etcd-ts members keep serving.',
      verb: 'Defragment',
      work: async () => {
        for (const { server } of inOrder) await this.call('maintenance/defragment', {}, server);
        return `Defragmented: ${names}.`;
      },
    });
  }

  disarm({ kind, memberId }: Alarm): void {
    this.ask({
      title: 'Disarm the alarm',
      words: 'The alarm is raised again if its cause persists.',
      verb: 'Disarm',
      work: async () => {
        const request = { action: 'DEACTIVATE', memberID: memberId, alarm: kind };
        await this.call('maintenance/alarm', request);
        return 'Alarm disarmed.';
      },
    });
  }

  private ask(question: {
    readonly title: string;
    readonly words: string;
    readonly verb: string;
    readonly work: () => Promise<string>;
  }): void {
    const act = (): void => {
      this.result = '';
      this.acting.start(async () => {
        this.result = await question.work();
      });
      this.surroundings.redraw();
    };
    this.surroundings.ask({ ...question, act });
  }

  private call(path: string, request: object, server?: URL): Promise<unknown> {
    return this.surroundings.store.gateway.call(path, request, undefined, server);
  }

  view(): Content {
    const { acting, result } = this;
    const words = acting.isBusy ? 'Working …' : acting.complaint || result;
    const isWrong = acting.complaint !== '';
    return element('p', { class: isWrong ? 'complaint' : 'note', role: 'status' }, words);
  }
}

/** In its database. */
export function freeBytes({ status }: Member): number {
  return Number(status?.dbSize ?? 0) - Number(status?.dbSizeInUse ?? 0);
}

/** What is wrong, and what to do, in plain words. */
export function alarmView(alarm: Alarm, state: ClusterState, upkeep: Upkeep): Content {
  const { kind, member } = alarm;
  const [title, words] = adviceOn(kind, member);
  const { members, leader, revision } = state;
  const steps: [words: string, act: () => void][] = [
    ['Compact the history', () => upkeep.compact(revision)],
    ['Defragment the members', () => upkeep.defragment(members, leader)],
    ['Disarm the alarm', () => upkeep.disarm(alarm)],
  ];
  const offered = kind === 'NOSPACE' ? steps : steps.slice(2);
  return element(
    'div',
    { class: 'warning alarm', key: `${kind} ${member}` },
    element('h3', {}, title),
    element('p', {}, words),
    element(
      'div',
      { class: 'actions' },
      offered.map(([name, act], i) => {
        const number = offered.length > 1 ? `${i + 1}. ` : '';
        return element('button', { onclick: act }, `${number}${name} …`);
      }),
    ),
  );
}

function adviceOn(kind: string, member: string): [title: string, words: string] {
  if (kind === 'NOSPACE') {
    return [
      `The database of ${member} is full`,
      'The cluster accepts only reads and deletes until the alarm is disarmed. If the alarm ' +
        'recurs, find the most frequently written keys on the Changes page, and set ' +
        '--auto-compaction-retention or a larger --quota-backend-bytes.',
    ];
  }
  if (kind === 'CORRUPT') {
    return [
      `${member} is inconsistent with the other members`,
      'The cluster rejects writes until the alarm is disarmed. Save a snapshot, remove this ' +
        'member, empty its data directory and add it again so that it replicates from the ' +
        'leader.',
    ];
  }
  return [`Alarm ${kind} on ${member}`, ''];
}
