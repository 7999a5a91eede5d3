// Injected into the libraries for Node. The code that they share with browsers cannot import a
// fallback for process.getBuiltinModule, so the build replaces that function.

export { builtinModule as 'globalThis.process.getBuiltinModule' } from '../../src/host/node/builtin-module.ts';
