// Cluster: is it well, who leads, is there room; and what to do where it is not.

import { type Content, element } from './element.js';
import { memberView } from './member-view.js';
import { type ClusterState, readCluster } from './members.js';
import { Loading, type Page, type Surroundings } from './page.js';
import { countOf } from '../format/quantities.js';
import { alarmView, Upkeep } from './upkeep.js';

const PAUSE_MS = 2500;

export class ClusterPage implements Page {
  private readonly surroundings: Surroundings;
  private readonly reading: Loading;
  private upkeep: Upkeep;
  private state: ClusterState | undefined;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.reading = new Loading(surroundings);
    this.upkeep = new Upkeep(surroundings);
  }

  show(): void {
    if (this.timer === undefined) this.read();
  }

  leave(): void {
    this.reading.stop();
    clearTimeout(this.timer);
    this.timer = this.state = undefined;
    this.upkeep = new Upkeep(this.surroundings);
  }

  private read(): void {
    const { gateway } = this.surroundings.store;
    this.timer = setTimeout(() => this.read(), PAUSE_MS);
    if (document.visibilityState !== 'visible' || this.reading.isBusy) return;
    this.reading.start(async (signal) => {
      this.state = await readCluster(gateway, signal);
    });
  }

  view(): Content {
    const { state, reading, upkeep } = this;
    if (state === undefined) {
      const words = reading.complaint || 'Reading …';
      return element('section', { class: 'page', key: 'cluster' }, element('p', {}, words));
    }
    const { alarms, members, leader, revision } = state;
    return element(
      'section',
      { class: 'page', key: 'cluster' },
      element('h2', {}, headline(state)),
      reading.complaint !== '' &&
        element('p', { class: 'complaint', key: 'complaint' }, reading.complaint),
      alarms.map((alarm) => alarmView(alarm, state, upkeep)),
      element(
        'ul',
        { class: 'members' },
        members.map((member) =>
          memberView(member, state, () => upkeep.defragment([member], leader)),
        ),
      ),
      element(
        'div',
        { class: 'actions' },
        element('button', { onclick: () => upkeep.compact(revision) }, 'Compact …'),
        upkeep.view(),
      ),
    );
  }
}

function headline({ members, leader }: ClusterState): string {
  const answering = members.filter(({ status }) => status !== undefined).length;
  const name = members.find(({ id }) => id === leader)?.name;
  const who = name === undefined ? 'No leader: writes are unavailable' : `${name} is the leader`;
  const all = countOf(members.length, 'member');
  if (members.length === 1) return `${who} of a single-member cluster`;
  return answering === members.length
    ? `${who}, all ${all} reachable`
    : `${who}, ${answering} of ${all} reachable`;
}
