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
        'The cluster forgets what keys were before: nobody can look back any more, and watchers ' +
        'that are behind must begin anew. Keys and their present values stay. The room is used ' +
        'again; files get smaller when members are defragmented.',
      verb: 'Forget the history',
      work: async () => {
        await this.call('kv/compaction', { revision, physical: true });
        return `What was before revision ${countText(revision)} is compacted.`;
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
        `Files are written anew without the ${sizeText(free)} that are free in them. Members of ` +
        'Go answer nothing meanwhile, which can take minutes; ours go on.',
      verb: 'Defragment',
      work: async () => {
        for (const { server } of inOrder) await this.call('maintenance/defragment', {}, server);
        return `Defragmented: ${names}.`;
      },
    });
  }

  disarm({ kind, memberId }: Alarm): void {
    this.ask({
      title: 'Take the alarm back',
      words: 'If its cause is still there, the alarm comes back.',
      verb: 'Take it back',
      work: async () => {
        const request = { action: 'DEACTIVATE', memberID: memberId, alarm: kind };
        await this.call('maintenance/alarm', request);
        return 'The alarm is taken back.';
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
    ['Take the alarm back', () => upkeep.disarm(alarm)],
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
      'No member takes writes until this is over; reading and deleting go on. If it comes again ' +
        'soon, look under Changes for who writes so much, and set --auto-compaction-retention or ' +
        'a larger --quota-backend-bytes.',
    ];
  }
  if (kind === 'CORRUPT') {
    return [
      `${member} has other data than the rest`,
      'The cluster takes no changes until this is over. Save a snapshot, remove this member, empty ' +
        'its data directory and add it anew: it then gets the data of the others.',
    ];
  }
  return [`Alarm ${kind} of ${member}`, ''];
}
