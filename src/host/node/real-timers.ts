// Node's timers and wall clock, unaffected by the fake timers of an application's tests.
//
// They are captured when this module loads. If Jest, Vitest or Sinon has replaced one by then, the
// fake refers to its clock, which keeps the original as `_NAME`.

import timers from 'node:timers';

function original<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const { clock } = owner[name] as { clock?: Record<string, Owner[Name]> };
  return clock?.[`_${name}`] ?? owner[name];
}

export const setTimeout = original(timers, 'setTimeout');
export const clearTimeout = original(timers, 'clearTimeout');
export const setImmediate = original(timers, 'setImmediate');
export const clearImmediate = original(timers, 'clearImmediate');
export const wallMs = original(globalThis, 'Date').now;
