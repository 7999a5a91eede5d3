// The manual's navigation: the links of its index, grouped by the index's headings.

import { INDEX_PATH, type Manual } from './manual.js';
import { linksIn, plainText } from './markdown.js';

/** For the pages outside docs/, wherever the index links to them. */
const PROJECT_GROUP = 'About the project';

export interface Entry {
  readonly path: string;
  readonly label: string;
}

export interface Group {
  readonly title: string;
  readonly entries: readonly Entry[];
}

export function contentsOf(manual: Manual): Group[] {
  const index = manual.page(INDEX_PATH);
  if (index === undefined) return [];
  const groups = new Map<string, Entry[]>();
  const listed = new Set<string>();
  for (const { heading, title, blocks } of index.sections) {
    if (heading?.depth === 1) continue;
    for (const { href, tokens } of linksIn(blocks)) {
      const target = manual.resolve(index, href);
      if (target.kind !== 'page' || listed.has(target.path)) continue;
      const { path } = target;
      const group = path.startsWith('docs/') ? title : PROJECT_GROUP;
      const text = plainText(tokens);
      // The text of a link within a sentence makes no sense alone.
      const label = /^[A-Z]/.test(text) ? text : (manual.page(path)?.title ?? text);
      groups.set(group, [...(groups.get(group) ?? []), { path, label }]);
      listed.add(path);
    }
  }
  return Array.from(groups, ([title, entries]) => ({ title, entries }));
}
