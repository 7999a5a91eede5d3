// A value to be read, in the form that says most, or in another one that it has.

import { inOrder } from '../format/bytes.js';
import { type Element, element } from './element.js';
import type { Writer } from '../format/kubernetes-text.js';
import type { Surroundings } from './page.js';
import { sizeText } from '../format/quantities.js';
import { FORMAT_NAMES, type Format, type ValueTexts, valueTexts } from '../format/value-text.js';

/** More is shown when it is asked for: browsers lay out every line. */
const CHARACTERS_FIRST = 200_000;

export class ValueView {
  private readonly surroundings: Surroundings;
  private value: Uint8Array | undefined;
  private texts: ValueTexts | undefined;
  private chosen: Format | undefined;
  private isWhole = false;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
  }

  writer(value: Uint8Array): Writer | undefined {
    return this.read(value).writer;
  }

  private read(value: Uint8Array): ValueTexts {
    if (value === this.value && this.texts !== undefined) return this.texts;
    this.value = value;
    this.isWhole = false;
    this.texts = valueTexts(value);
    return this.texts;
  }

  view(value: Uint8Array): Element {
    const { formats, textAs } = this.read(value);
    const format = formats.find((one) => one === this.chosen) ?? formats[0] ?? 'hex';
    const text = textAs(format);
    const isCut = !this.isWhole && text.length > CHARACTERS_FIRST;
    const showAll = (): void => {
      this.isWhole = true;
      this.surroundings.redraw();
    };
    return element(
      'div',
      { class: 'value-view' },
      formats.length > 1 && this.choice(formats, format),
      value.length === 0
        ? element('p', { class: 'quiet' }, 'The value is empty.')
        : element(
            'pre',
            { class: format, tabindex: 0 },
            inOrder(isCut ? text.slice(0, CHARACTERS_FIRST) : text),
          ),
      isCut &&
        element('button', { onclick: showAll }, `Show full value: ${sizeText(value.length)}`),
    );
  }

  private choice(formats: readonly Format[], shown: Format): Element {
    const button = (format: Format): Element => {
      const choose = (): void => {
        this.chosen = format;
        this.surroundings.redraw();
      };
      const attributes = { 'aria-pressed': String(format === shown), onclick: choose };
      return element('button', attributes, FORMAT_NAMES[format]);
    };
    return element('div', { class: 'choice' }, formats.map(button));
  }
}
