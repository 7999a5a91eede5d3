// A timeout for another process's silence, which a pause of this process cannot use up.
//
// After a pause, overdue timers fire before the sockets are read. So the time is counted in two
// halves: a pause of any length ends only one, and the other side still gets the other.

import type { TimerHandle, Timers } from './host.js';

export function afterSilence(
  timers: Pick<Timers, 'after'>,
  timeoutMs: number,
  run: () => void,
): TimerHandle {
  const firstMs = Math.floor(timeoutMs / 2);
  let timer = timers.after(firstMs, () => {
    timer = timers.after(timeoutMs - firstMs, run);
  });
  return { cancel: () => timer.cancel() };
}
