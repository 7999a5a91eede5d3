// A change in a list: when, what, and who if that is told.

import type { ChangeRow } from '../data/moments.js';
import { type Content, element } from './element.js';
import type { Surroundings } from './page.js';
import { countText } from '../format/quantities.js';
import { agoText, clockText } from '../data/revision-times.js';

export function changeLine(surroundings: Surroundings, row: ChangeRow): Content {
  const { kind, revision, version, gist, writer } = row;
  const time = surroundings.times.of(revision);
  const words = kind === 'changed' ? `version ${countText(version)}` : kind;
  return [
    element('span', { class: 'gist' }, gist === '' ? kind : gist),
    element(
      'span',
      { class: 'about' },
      time && element('time', { title: agoText(time) }, clockText(time)),
      element('span', {}, `revision ${countText(revision)}`),
      element('span', { class: 'kind' }, words),
      writer && element('span', { title: writer.time }, `by ${writer.name}`),
    ),
  ];
}
