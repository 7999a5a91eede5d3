// TextEncoder and TextDecoder for the library bundles. Jest's jsdom environment hides both globals.

const owner = globalThis.TextEncoder
  ? globalThis
  : globalThis.process?.getBuiltinModule('node:util');

export const { TextDecoder, TextEncoder } = owner;
