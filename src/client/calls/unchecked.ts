// For the places where a stricter type rejects correct programs: the arguments of a schema library's
// parse function, the buffer of `Bytes`, and an option that has gained forms since its first release.
// One program assigns a new form to such an option, and another reads it as an old one. The methods
// pass the exact type as a type argument, so calls are still checked.

/** A value that the compiler does not check. */
// biome-ignore lint/suspicious/noExplicitAny: No other type both accepts every value and can be read as any type.
export type Unchecked = any;
