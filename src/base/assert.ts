// Assertions: they state what the program itself guarantees, and stay on in production.
//
// A failed assertion is a bug of ours, never a client's or the disk's fault: it stops the member
// (host's border turns it into an exit with a message), because going on with a broken invariant
// could answer wrongly or write wrongly. Nobody catches AssertionError but that border.
// Messages are constant strings; where values help, write `if (bad) fail(`…${value}`)`, so that the
// text is only built when it is needed.

export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/** Stops the member unless `condition` holds. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** Stops the member: a place that can only be reached through a bug. */
export function fail(message: string): never {
  throw new AssertionError(message);
}

/** For an error boundary inside an application's process, which must not swallow a bug. */
export function rethrow(error: unknown): never {
  throw error;
}
