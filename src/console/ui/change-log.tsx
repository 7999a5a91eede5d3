// The past and live changes of a key range, for the Changes page and a key's history.

import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { ChangeLog } from '../data/change-log.js';
import type { Gateway } from '../data/gateway.js';
import type { KeyRange } from '../data/key-set.js';
import type { Change } from '../data/watch-socket.js';
import { countOf, countText } from '../format/quantities.js';
import { useApp } from './context.js';
import { Button, ErrorText } from './controls.js';
import { type LiveState, useFollow, useTask, useVersion } from './hooks.js';

export interface Changes {
  readonly log: ChangeLog | undefined;
  readonly state: LiveState;
  /** Says where the loaded history ends, and loads more. */
  readonly footer: VNode;
}

export interface LogStart {
  readonly revision: number;
  readonly log: ChangeLog;
}

interface LogOptions {
  readonly isPaused?: boolean;
  readonly onChanges?: (changes: readonly Change[]) => void;
  /** Provides a new start. */
  readonly reload: () => void;
}

const PAGE_REVISIONS = 100;
const REDRAW_MS = 250;

export function startLog(
  gateway: Gateway,
  range: KeyRange,
  revision: number,
  hidesRenewals = false,
): LogStart {
  return { revision, log: new ChangeLog(gateway, range, revision + 1, hidesRenewals) };
}

export function useChangeLog(
  range: KeyRange,
  start: LogStart | undefined,
  { isPaused, onChanges, reload }: LogOptions,
): Changes {
  const { place } = useApp();
  const [, redraw] = useVersion();
  const scheduled = useRef<ChangeLog | undefined>(undefined);
  const older = useTask<ChangeLog | undefined>();
  const loadOlder = (): void =>
    older.start(async (signal) => {
      await start?.log.loadOlder(PAGE_REVISIONS, signal);
      return start?.log;
    });
  useLayoutEffect(loadOlder, [start]);
  const state = useFollow([range], isPaused || place.at !== undefined ? undefined : start, {
    reload,
    onChanges: (changes) => {
      onChanges?.(changes);
      start?.log.add(changes);
      if (scheduled.current === start?.log) return;
      scheduled.current = start?.log;
      setTimeout(() => {
        scheduled.current = undefined;
        start?.log.takeIn();
        redraw();
      }, REDRAW_MS);
    },
  });
  const log = older.value;
  const footer = (
    <footer class="quiet">
      <ErrorText>{older.error}</ErrorText>
      {older.isBusy ? 'Loading…' : log && endText(log)}{' '}
      {log?.isComplete === false && !older.isBusy && (
        <Button onClick={loadOlder}>Load older</Button>
      )}
    </footer>
  );
  return { log, state, footer };
}

function endText({ isComplete, begin, knownFrom, moments }: ChangeLog): string {
  if (!isComplete) {
    const shown = moments.reduce((sum, { rows }) => sum + rows.length, 0);
    const all = moments.reduce((sum, { count }) => sum + count, 0);
    const part = shown < all ? `${countText(shown)} of ` : '';
    return `Showing ${part}${countOf(all, 'change')} since revision ${countText(knownFrom)}. Older changes are not loaded.`;
  }
  if (begin === 1) return 'There are no earlier changes.';
  return `History before revision ${countText(begin)} has been compacted.`;
}
