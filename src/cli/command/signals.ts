// SIGINT and SIGTERM as an AbortSignal, for commands that have something to put in order first.
//
// The first one asks; a second ends the program at once, as if nobody had listened.

export function untilSignal(): AbortSignal {
  const asked = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    process.once(name, () => asked.abort(name));
  }
  return asked.signal;
}

/** Resolves when one of the signals is aborted. */
export function aborted(...signals: readonly AbortSignal[]): Promise<void> {
  return new Promise((resolve) => {
    const any = AbortSignal.any([...signals]);
    if (any.aborted) resolve();
    else any.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** Ends the program by the signal, or with `exitCode` where a signal cannot end it. */
export function endBy(signal: NodeJS.Signals, exitCode = 0): void {
  // As the first process of a container a signal without a handler would have no effect.
  // Windows has no exit by signal, and would report a clean stop as exit code 1.
  if (process.pid === 1 || process.platform === 'win32') process.exit(exitCode);
  process.removeAllListeners(signal);
  // Node does not run these listeners for a signal. They write the log lines that are still queued.
  process.emit('exit', exitCode);
  process.kill(process.pid, signal);
}
