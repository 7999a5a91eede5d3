// What the pages of the console have in common: each is told where the user is, and says what is to
// be seen.

import type { Content } from './element.js';
import { explain, needsLogin } from '../data/gateway.js';
import type { Place } from './place.js';
import type { Question } from './question.js';
import type { RevisionTimes } from '../data/revision-times.js';
import type { Store } from '../data/store.js';

export interface Page {
  /** The user has come here, or has moved within it. */
  show(place: Place): void;
  view(): Content;
  /** The user has gone elsewhere: nothing may go on. */
  leave(): void;
}

/** What a page may use. */
export interface Surroundings {
  readonly store: Store;
  readonly times: RevisionTimes;
  /** The address of a place: what is not said stays as it is. */
  link(change: Partial<Place>): string;
  /** `isPassing`: the back button does not come here again. */
  go(change: Partial<Place>, options?: { readonly isPassing: boolean }): void;
  /** State has changed. */
  redraw(): void;
  /** Nothing happens before the user agrees. */
  ask(question: Question): void;
  /** The server wants to know who asks; `redraw` follows when it does. */
  askLogin(): void;
}

/** What a view waits for: one thing at a time, a later one takes the place of an earlier one. */
export class Loading {
  isBusy = false;
  /** Why it has failed; '' if it has not. */
  complaint = '';
  private readonly surroundings: Surroundings;
  private current: AbortController | undefined;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
  }

  start(work: (signal: AbortSignal) => Promise<void>): void {
    this.stop();
    const controller = new AbortController();
    this.current = controller;
    this.isBusy = true;
    this.complaint = '';
    const end = (complaint: string): void => {
      if (this.current !== controller) return;
      this.isBusy = false;
      this.complaint = complaint;
      this.surroundings.redraw();
    };
    work(controller.signal).then(
      () => end(''),
      (error: unknown) => {
        if (this.current === controller && needsLogin(error)) this.surroundings.askLogin();
        end(explain(error));
      },
    );
  }

  stop(): void {
    const { current } = this;
    this.current = undefined;
    this.isBusy = false;
    current?.abort();
  }
}
