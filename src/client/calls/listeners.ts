// The listeners of a handle. Each runs in the async context of its registration. An exception in one
// becomes an unhandled rejection, and affects neither the handle nor the other listeners.

import { inCurrentContext } from '../../host/async-context.js';
import { asFunction } from './arguments.js';

export class Listeners<Event> {
  private readonly bound = new Map<unknown, (event: Event) => unknown>();

  /** Returns a function that unsubscribes. */
  add(listener: (event: Event) => void): () => void {
    asFunction(listener, 'listener');
    this.bound.set(
      listener,
      inCurrentContext(async (event) => listener(event)),
    );
    return () => this.bound.delete(listener);
  }

  /** Each listener receives an event object of its own. */
  emit(newEvent: () => Event): void {
    for (const listener of [...this.bound.keys()]) this.bound.get(listener)?.(newEvent());
  }

  clear(): void {
    this.bound.clear();
  }
}
