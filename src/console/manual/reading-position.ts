// Scrolls the manual as a browser scrolls a document: a link leads to its section, and Back returns
// to where the reader was. The browser cannot do that here, because the fragment holds the whole place.

import type { RefObject } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { phraseOf } from './words.js';

interface Position {
  /** Names the place, as the links to it do. */
  readonly hash: string;
  /** The element to show. The default is the top. */
  readonly elementId: string | undefined;
  /** The first block of the element with these words is marked, because a section may be long. */
  readonly phrase: string | undefined;
  /** False while the reader types a query. */
  readonly takesFocus: boolean;
}

/** Returns the reference for the element that scrolls. */
export function useReadingPosition(position: Position): RefObject<HTMLDivElement | null> {
  const pane = useRef<HTMLDivElement>(null);
  const offsets = useMemo(() => new Map<string, number>(), []);
  useLayoutEffect(() => {
    const element = pane.current;
    if (element === null) return undefined;
    const { hash } = position;
    const onClick = ({ target }: Event): void => {
      const href = target instanceof Element && target.closest('a')?.getAttribute('href');
      if (!href) return;
      offsets.set(hash, element.scrollTop);
      offsets.delete(href);
      if (href === hash) reveal(element, position);
    };
    reveal(element, position, offsets.get(hash));
    element.onscroll = () => offsets.set(hash, element.scrollTop);
    document.addEventListener('click', onClick);
    return () => document.removeEventListener('click', onClick);
  }, [position.hash]);
  return pane;
}

function reveal(pane: HTMLElement, position: Position, offset?: number): void {
  const { elementId, phrase, takesFocus } = position;
  const section = elementId === undefined ? null : document.getElementById(elementId);
  // The focus tells a screen reader where the link has led, and lets the keyboard scroll.
  if (takesFocus && !document.activeElement?.matches('.search'))
    (section ?? pane.querySelector('section'))?.focus({ preventScroll: true });
  pane.querySelector('[data-found]')?.removeAttribute('data-found');
  const found = section && phrase ? blockWith(section, phrase) : undefined;
  found?.setAttribute('data-found', '');
  if (section === null || offset !== undefined) {
    pane.scrollTop = offset ?? 0;
    return;
  }
  section.scrollIntoView();
  if (found && found.getBoundingClientRect().bottom > pane.getBoundingClientRect().bottom)
    found.scrollIntoView({ block: 'center' });
}

function blockWith(section: HTMLElement, phrase: string): HTMLElement | undefined {
  const pattern = phraseOf(phrase);
  const blocks = section.querySelectorAll<HTMLElement>('p, li, tr, pre');
  return [...blocks].find((block) => pattern.test(block.innerText));
}
