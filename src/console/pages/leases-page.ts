// Leases: which keys will go by themselves, and when, if their owner does not renew them.

import { keyText } from '../format/bytes.js';
import { type Content, type Element, element } from './element.js';
import { LeaseClock, type LeaseTime, leaseText, readLease, secondsLeft } from './lease-times.js';
import { hexOf } from './members.js';
import type { Page, Surroundings } from './page.js';
import { countOf } from '../format/quantities.js';

/** A cluster may have ten thousands: each is a question of its own. */
const LEASES_AT_ONCE = 50;
const KEYS_SHOWN = 5;
export class LeasesPage implements Page {
  private readonly surroundings: Surroundings;
  private readonly clock: LeaseClock;
  private ids: readonly string[] | undefined;
  private readonly times = new Map<string, LeaseTime | undefined>();
  private shown = LEASES_AT_ONCE;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.clock = new LeaseClock(surroundings, (signal) => this.read(signal));
  }

  show(): void {
    this.clock.start();
  }

  leave(): void {
    this.clock.stop();
    this.ids = undefined;
    this.times.clear();
    this.shown = LEASES_AT_ONCE;
  }

  private async read(signal: AbortSignal): Promise<void> {
    const { gateway } = this.surroundings.store;
    const answer = await gateway.call<{ leases?: readonly { readonly ID: string }[] }>(
      'lease/leases',
      {},
      signal,
    );
    const ids = (answer.leases ?? []).map(({ ID }) => ID);
    const times = ids.slice(0, this.shown).map(async (id) => {
      this.times.set(id, await readLease(gateway, id, signal));
    });
    await Promise.all(times);
    this.ids = ids;
  }

  view(): Content {
    const { ids, clock, shown } = this;
    if (ids === undefined) {
      const words = clock.complaint || 'Reading …';
      return element('section', { class: 'page', key: 'leases' }, element('p', {}, words));
    }
    const more = ids.length - shown;
    const showMore = (): void => {
      this.shown += LEASES_AT_ONCE;
      clock.lookNow();
      this.surroundings.redraw();
    };
    return element(
      'section',
      { class: 'page', key: 'leases' },
      element('h2', {}, ids.length === 0 ? 'There are no leases' : countOf(ids.length, 'lease')),
      ids.length > 0 &&
        element('p', { class: 'quiet' }, 'Attached keys are deleted when their lease expires.'),
      clock.complaint !== '' && element('p', { class: 'complaint' }, clock.complaint),
      element(
        'ul',
        { class: 'leases' },
        ids.slice(0, shown).map((id) => this.leaseView(id)),
      ),
      more > 0 &&
        element('button', { onclick: showMore }, `Show ${Math.min(more, LEASES_AT_ONCE)} more`),
    );
  }

  private leaseView(id: string): Element {
    const lease = this.times.get(id);
    const left = lease === undefined ? 0 : secondsLeft(lease);
    const granted = lease?.grantedSeconds ?? 0;
    const share = granted > 0 ? Math.min(1, left / granted) : 0;
    return element(
      'li',
      { key: id },
      element('code', {}, hexOf(id)),
      element('div', { class: 'bar', style: { '--share': share, '--used': 1 } }, element('i', {})),
      element('span', { class: 'quiet' }, leaseText(lease)),
      element('div', { class: 'lease-keys' }, this.keys(lease?.keys ?? [])),
    );
  }

  private keys(keys: readonly string[]): Content {
    const more = keys.length - KEYS_SHOWN;
    if (keys.length === 0) return element('span', { class: 'quiet' }, 'no attached keys');
    return [
      keys.slice(0, KEYS_SHOWN).map((key) => {
        const href = this.surroundings.link({ page: 'keys', key, change: undefined });
        return element('a', { href }, keyText(key));
      }),
      more > 0 && element('span', { class: 'quiet' }, `and ${countOf(more, 'more key')}`),
    ];
  }
}
