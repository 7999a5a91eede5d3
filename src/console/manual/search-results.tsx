// The results of a search in the manual.

import type { ComponentChildren, VNode } from 'preact';
import { countOf } from '../format/quantities.js';
import { manualHash } from '../ui/place.js';
import type { Results } from './search.js';
import type { Fragment } from './snippet.js';

/** `results` is undefined while the index is being built. */
export function SearchResults({ results }: { results: Results | undefined }): VNode {
  return (
    <div class="manual-results">
      <h2>Search results</h2>
      <output class="quiet">{results ? summaryOf(results) : 'Searching…'}</output>
      <ol>
        {results?.hits.map((hit) => (
          <li key={`${hit.path}#${hit.section}`}>
            <a href={manualHash(hit)}>{fragmentViews(hit.title)}</a>
            <small>
              {hit.pageTitle} · {hit.path}
            </small>
            <p>{fragmentViews(hit.snippet)}</p>
          </li>
        ))}
      </ol>
    </div>
  );
}

function summaryOf({ hits, count, isExact }: Results): string {
  if (count === 0) return 'No section matches. Try other words.';
  const shown = hits.length < count ? `The best ${hits.length} of ` : '';
  const found = `${shown}${countOf(count, isExact ? 'section' : 'similar section')}.`;
  return isExact ? found : `No section has all these words. ${found}`;
}

function fragmentViews(fragments: readonly Fragment[]): ComponentChildren {
  return fragments.map(({ text, isMatch }, at) => (isMatch ? <mark key={at}>{text}</mark> : text));
}
