// The host of an embedded server's client. After `unref()`, only the work that the program awaits keeps
// the process alive: calls, waits, restarts and stops, but no open watch, cache or session.

import { rethrow } from '../base/assert.js';
import { ProcessHold } from '../client/transport/process-hold.js';
import type { TimerHandle } from '../host/host.js';
import { createBorder } from '../host/node/border.js';
import { createNodeTimers } from '../host/node/node-clock.js';
import { createNodeHost, type NodeHost } from '../host/node/node-host.js';

/** Between two checks of a condition that a test waits for. */
const POLL_MS = 10;

export interface EmbeddedClientHost extends NodeHost {
  /** Keeps the process alive until the result is called. */
  hold(): () => void;
  /** Waits between two checks of a condition. */
  pause(): Promise<void>;
}

export function createClientHost(): EmbeddedClientHost {
  const host = createNodeHost({ onFatal: rethrow });
  const { keepAlive } = host;
  const referenced = createNodeTimers(createBorder(rethrow));
  let isUnreferenced = false;
  let anchor: TimerHandle | undefined;
  const work = new ProcessHold((isOn) => {
    anchor?.cancel();
    if (isOn && isUnreferenced)
      anchor = referenced.after(Number.POSITIVE_INFINITY, () => undefined);
  });
  return Object.assign(host, {
    hold: () => work.hold(),
    pause: () => new Promise<void>((resolve) => referenced.after(POLL_MS, resolve)),
    keepAlive(isOn: boolean): void {
      isUnreferenced = !isOn;
      keepAlive(isOn);
      work.setReferenced(isOn);
    },
  });
}
