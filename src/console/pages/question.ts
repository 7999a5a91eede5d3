// A question before something is done that cannot be undone, or that others will feel: what will
// happen in plain words, and a button that says it again.

import { type Element, element } from './element.js';

export interface Question {
  readonly title: string;
  readonly words: string;
  /** What the button does: `Delete the key`. */
  readonly verb: string;
  readonly act: () => void;
}

/** `close`: it was answered, one way or the other. */
export function questionView({ title, words, verb, act }: Question, close: () => void): Element {
  const agree = (): void => {
    close();
    act();
  };
  return element(
    'dialog',
    {
      key: 'question',
      whenAdded: (node: HTMLDialogElement) => node.showModal(),
      // Esc.
      oncancel: close,
    },
    element('h2', {}, title),
    element('p', {}, words),
    element(
      'div',
      { class: 'actions' },
      element('button', { onclick: close }, 'Cancel'),
      element('button', { class: 'danger', onclick: agree }, verb),
    ),
  );
}
