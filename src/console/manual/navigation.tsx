// The list of pages beside the text, with the sections of the open page.

import type { VNode } from 'preact';
import { manualHash } from '../ui/place.js';
import type { Entry, Group } from './contents.js';
import { INDEX_PATH } from './manual.js';
import type { ManualPage } from './markdown.js';

interface Props {
  readonly groups: readonly Group[];
  readonly page: ManualPage | undefined;
}

export function Navigation({ groups, page }: Props): VNode {
  const isOpen = ({ path }: Entry): boolean => path === page?.path;
  const entryView = (entry: Entry): VNode => (
    <li key={entry.path}>
      <a href={manualHash(entry)} aria-current={isOpen(entry) ? 'page' : undefined}>
        {entry.label}
      </a>
      {page && isOpen(entry) && entry.path !== INDEX_PATH && <Sections page={page} />}
    </li>
  );
  return (
    <nav id="manual-contents" aria-label="Contents of the manual">
      <ul>{entryView({ path: INDEX_PATH, label: 'All pages' })}</ul>
      {groups.map(({ title, entries }) => (
        <details key={title} open={entries.some(isOpen)}>
          <summary>{title}</summary>
          <ul>{entries.map(entryView)}</ul>
        </details>
      ))}
    </nav>
  );
}

function Sections({ page: { path, sections } }: { page: ManualPage }): VNode {
  const listed = sections.filter(({ heading }) => heading?.depth === 2);
  return (
    <ul>
      {listed.map(({ anchor, title }) => (
        <li key={anchor}>
          <a href={manualHash({ path, section: anchor })}>{title}</a>
        </li>
      ))}
    </ul>
  );
}
