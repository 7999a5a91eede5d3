// Whether this process may start a child to resolve names. Only the programs allow it, because a
// library does not own its process. This file has no imports, so it adds nothing to their start.

export const resolverProcess = { isAllowed: false };
