// The border of a host: the one place where a callback of the rooms above is called from Node, and
// so the one place that sees the exceptions that come out of them.
//
// Whatever is thrown there stops the member: an assertion (a bug of ours) as well as a DiskError of
// a call that answers at once. Going on after either could answer or write wrongly. So the border
// reports the first one to `onFatal` and from then on lets nothing through; the same holds after
// `close`. Rooms neither catch nor ask whether they still live: a closed host is simply silent.
//
// run, run1 and run2 instead of a rest parameter: these are called for each event of a socket or
// file, and must not allocate.

export interface Border {
  /** False after `close` or after the first exception; then callbacks are dropped. */
  isOpen(): boolean;
  run(callback: () => void): void;
  run1<A>(callback: (a: A) => void, a: A): void;
  run2<A, B>(callback: (a: A, b: B) => void, a: A, b: B): void;
  /** For who finds something fatal outside of a callback. */
  fatal(error: unknown): void;
  close(): void;
}

/** `onFatal` is called at most once, with what was thrown. */
export function createBorder(onFatal: (error: unknown) => void): Border {
  let open = true;

  function fatal(error: unknown): void {
    if (!open) return;
    open = false;
    onFatal(error);
  }

  return {
    isOpen: () => open,
    fatal,
    close: () => {
      open = false;
    },
    run(callback) {
      if (!open) return;
      try {
        callback();
      } catch (error) {
        fatal(error);
      }
    },
    run1(callback, a) {
      if (!open) return;
      try {
        callback(a);
      } catch (error) {
        fatal(error);
      }
    },
    run2(callback, a, b) {
      if (!open) return;
      try {
        callback(a, b);
      } catch (error) {
        fatal(error);
      }
    },
  };
}
