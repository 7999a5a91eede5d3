// The field that sets the place's prefix while the user types.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { keyText } from '../format/bytes.js';
import { typedKey } from '../format/typed-key.js';
import { useApp } from './context.js';

interface Typed {
  readonly text: string;
  readonly prefix: string;
  /** The prefix that the field showed, with escapes, when the typing began. */
  readonly prefilled: string;
}

interface FilterProps {
  readonly 'aria-label': string;
  readonly placeholder: string;
  readonly onKeyDown?: (event: KeyboardEvent) => void;
}

export function PrefixFilter(props: FilterProps): VNode {
  const { place, go } = useApp();
  const [last, setLast] = useState<Typed | undefined>(undefined);
  // What the user has typed stays as it is, also a character that a shown key would escape.
  const typed = last?.prefix === place.prefix ? last : undefined;
  const type = (text: string): void => {
    const prefilled = typed?.prefilled ?? place.prefix;
    const prefix = typedKey(text, prefilled);
    setLast({ text, prefix, prefilled });
    go({ prefix }, true);
  };
  return (
    <input
      class="search"
      type="search"
      spellcheck={false}
      autocapitalize="off"
      autocomplete="off"
      value={typed?.text ?? keyText(place.prefix)}
      onInput={(event) => type(event.currentTarget.value)}
      {...props}
    />
  );
}
