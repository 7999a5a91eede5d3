// Looking back: the store as it was at an earlier revision, for all views, and always marked as
// such.

import { type Element, element } from './element.js';
import type { Surroundings } from './page.js';
import { countText } from '../format/quantities.js';
import { agoText, clockText } from '../data/revision-times.js';

export function pastBar(surroundings: Surroundings, at: number, newest: number): Element {
  const { times } = surroundings;
  const time = times.of(at);
  const oldest = Math.max(1, times.oldest);
  const last = Math.max(newest, at);
  const go = (revision: number, isPassing = false): void => {
    const within = Math.min(Math.max(revision, oldest), last);
    surroundings.go({ at: within, change: undefined }, { isPassing });
  };
  const move = (event: Event): void => {
    go(Number((event.currentTarget as HTMLInputElement).value), true);
  };
  const step = (by: number, words: string, sign: string): Element => {
    const isEnd = by < 0 ? at <= oldest : at >= last;
    const attributes = { title: words, 'aria-label': words, disabled: isEnd };
    return element('button', { ...attributes, onclick: () => go(at + by) }, sign);
  };
  return element(
    'section',
    { class: 'past', key: 'past' },
    element(
      'p',
      {},
      'Viewing the keyspace at ',
      element('b', {}, `revision ${countText(at)}`),
      time && `, ${clockText(time)} (${agoText(time)})`,
    ),
    element(
      'div',
      { class: 'past-steps' },
      step(-1, 'Previous revision', '‹'),
      element('input', {
        type: 'range',
        'aria-label': 'Revision',
        min: oldest,
        max: last,
        value: String(at),
        oninput: move,
      }),
      step(1, 'Next revision', '›'),
      element(
        'a',
        { class: 'button', href: surroundings.link({ at: undefined }) },
        'Back to latest',
      ),
    ),
  );
}
