// The only `any` of the public types. It is for two places where a stricter type rejects correct
// programs: the arguments of a schema library's parse function, and the buffer of `Bytes`.

/** `any`, like the result of `JSON.parse`. */
export type Unchecked = ReturnType<typeof JSON.parse>;
