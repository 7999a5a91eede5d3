// An open loop: requests are sent on schedule, whether or not earlier ones have finished.

import { setTimeout as sleep } from 'node:timers/promises';

export async function sendAt(
  perSecond: number,
  isOver: (elapsedMs: number) => boolean,
  send: (key: string) => Promise<unknown>,
): Promise<void> {
  const sent: Promise<unknown>[] = [];
  const pauseMs = Math.max(1, 500 / perSecond);
  for (
    const startMs = performance.now();
    !isOver(performance.now() - startMs);
    await sleep(pauseMs)
  ) {
    const dueCount = ((performance.now() - startMs) * perSecond) / 1000;
    while (sent.length < dueCount) sent.push(send(`key${sent.length % 1000}`));
  }
  await Promise.all(sent);
}
