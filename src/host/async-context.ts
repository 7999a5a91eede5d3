// Keeps the `AsyncLocalStorage` context of an application's callback. Otherwise it would run in that
// of the socket, which belongs to whichever request happened to connect.

/** Binds `run` to the current context. Browsers have none, so the module is not imported. */
export function inCurrentContext<Arguments extends unknown[], Result>(
  run: (...values: Arguments) => Result,
): (...values: Arguments) => Result {
  const hooks = globalThis.process?.getBuiltinModule?.('node:async_hooks');
  if (hooks === undefined) return run;
  const resource = new hooks.AsyncResource('etcd-ts');
  return (...values) => resource.runInAsyncScope(run, undefined, ...values);
}
