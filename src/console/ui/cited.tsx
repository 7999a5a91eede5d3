// Turns the citations in a message into links to the manual.

import type { ComponentChildren } from 'preact';
import { citationsIn, splitCitations } from '../format/citations.js';
import { manualHash } from './place.js';

export function Cited({ text }: { text: string }): ComponentChildren {
  return splitCitations(text).map((part, at) =>
    typeof part === 'string' ? (
      part
    ) : (
      <a key={at} class="citation" href={manualHash(part)}>
        {part.text}
      </a>
    ),
  );
}

/** Only the links, for a text that is collapsed. */
export function CitedSections({ text }: { text: string }): ComponentChildren {
  return citationsIn(text).map((citation, at) => (
    <p key={at} class="procedure">
      Manual: <a href={manualHash(citation)}>{citation.label}</a>
    </p>
  ));
}
