// What the application provides to its pages.

import { type ComponentChildren, createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { Gateway } from '../data/gateway.js';
import type { KeyRange } from '../data/key-set.js';
import type { Monitor } from '../data/monitor.js';
import type { RevisionTimes } from '../data/revision-times.js';
import type { Session } from '../data/session.js';
import type { Store } from '../data/store.js';
import type { Task } from '../data/transfer.js';
import type { Place } from './place.js';

export interface Form {
  /** '' for a missing field or an unchecked box. */
  text(name: string): string;
  file(name: string): File;
}

export interface Dialog {
  readonly title: string;
  /** Text and form fields. */
  readonly body: ComponentChildren;
  /** The label of the button that calls `run`. */
  readonly verb?: string;
  /** A `destructive` dialog has a red button. Canceling a `read` leaves nothing to report. */
  readonly kind?: 'destructive' | 'read';
  /** Text that the user must type to confirm. */
  readonly confirmation?: string;
  readonly isWide?: boolean;
  /** `run` starts when the dialog opens. The button repeats it after a failure. */
  readonly isImmediate?: boolean;
  /** Resolves with a notification, or with the next step. */
  readonly run?: (form: Form, task: Task) => Promise<Notice | Dialog>;
}

/** A notice with an Undo button stays until it is dismissed or replaced. */
export type Notice = string | { readonly text: string; readonly undo: Dialog };

export interface Router {
  readonly place: Place;
  /** The URL of the current place with these changes. */
  link(change: Partial<Place>): string;
  /** With `replace`, the Back button skips the current place. */
  go(change: Partial<Place>, replace?: boolean): void;
  /** An editor sets `current` while it has unsaved changes. */
  readonly isDirty: { current: boolean };
  /** Runs `leave`, after a confirmation if there are unsaved changes. */
  guard(leave: () => void): void;
}

export interface App extends Router {
  readonly gateway: Gateway;
  readonly store: Store;
  readonly times: RevisionTimes;
  readonly monitor: Monitor;
  readonly session: Session;
  readonly theme: string;
  open(dialog: Dialog): void;
  notify(notice: Notice): void;
}

export const AppContext = createContext<App | undefined>(undefined);

export function useApp(): App {
  const app = useContext(AppContext);
  if (app === undefined) throw new Error('a page needs a session');
  return app;
}

/** Whether the view is the present, and the cluster accepts writes. */
export function isWritable({ session, place }: App): boolean {
  return session.hasLeader && place.at === undefined;
}

/** Writes are conditional, and a comparison needs read permission. */
export function mayEdit(app: App, range: KeyRange): boolean {
  return (
    isWritable(app) && app.session.writable.covers(range) && app.session.readable.covers(range)
  );
}
