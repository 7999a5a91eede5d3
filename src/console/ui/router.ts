// Keeps the place in the URL's fragment, and asks before a navigation discards an edit.

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Dialog, Router } from './context.js';
import { type Page, type Place, parsePlace, placeHash } from './place.js';

/** `home` is the page of a URL without a fragment. */
export function useRouter(home: Page, open: (dialog: Dialog) => void): Router {
  const [hash, setHash] = useState(location.hash);
  const isDirty = useRef(false);
  const place = parsePlace(hash || home);
  const link = (change: Partial<Place>): string => placeHash({ ...place, ...change });

  const guard = (leave: () => void): void => {
    if (!isDirty.current) {
      leave();
      return;
    }
    open({
      title: 'Discard unsaved changes?',
      body: 'The value that you edited has not been written.',
      verb: 'Discard changes',
      kind: 'destructive',
      run: async () => {
        isDirty.current = false;
        leave();
        return '';
      },
    });
  };

  const replace = (next: string): void => {
    history.replaceState(null, '', next || '#');
    setHash(next);
  };

  const arrive = (next: string): void => {
    const { page, key, at } = parsePlace(next || home);
    const keepsEditor = page === place.page && key === place.key && at === place.at;
    if (keepsEditor || !isDirty.current) replace(next);
    else {
      replace(hash);
      guard(() => replace(next));
    }
  };

  useLayoutEffect(() => {
    window.onhashchange = () => arrive(location.hash);
    window.onbeforeunload = (event) => {
      if (isDirty.current) event.preventDefault();
    };
  });

  const go: Router['go'] = (change, isReplacing) => {
    if (isReplacing) arrive(link(change));
    else location.hash = link(change);
  };
  return { place, link, go, isDirty, guard };
}
