// Loads a module of Node.js at its first use, so that a command that does not need it starts faster.

import { createRequire } from 'node:module';

export const builtinModule: typeof process.getBuiltinModule = (name: string) =>
  // Node.js 21 and 22.0 to 22.2 lack getBuiltinModule.
  process.getBuiltinModule?.(name) ?? createRequire(process.execPath)(name);
