// Module hooks of the worker: serve the instrumented modules in place of the built ones, and
// test-api.ts in place of node:test.

import type { LoadHook, ResolveHook } from 'node:module';

let modules: Readonly<Record<string, string>> = {};

export function initialize(codeByUrl: Readonly<Record<string, string>>): void {
  modules = codeByUrl;
}

export const load: LoadHook = (url, context, next) =>
  url in modules
    ? { format: 'module', source: modules[url], shortCircuit: true }
    : next(url, context);

export const resolve: ResolveHook = (specifier, context, next) =>
  next(
    specifier === 'node:test' ? new URL('./test-api.js', import.meta.url).href : specifier,
    context,
  );
