// Recognizes names and keys that look like a pattern, a template or quoted text. `auth apply` takes
// them literally, and warns.

/** `${NAME}`, `$(NAME)`, `$NAME`, `{{ name }}` and `%NAME%`. URL-encoded bytes are not variables. */
const VARIABLE = /\$[{(A-Z]|\{\{|%(?![\dA-F]{2})[A-Z]\w*%|%[A-Z]+_\w+%/;
const CURLY_QUOTE = /^[‘’‚“”„«»]|[‘’“”«»]$/;

/** The predicate of a warning. A name may have a `*`, as a certificate's common name does. */
export function namePitfall(text: string): string | undefined {
  if (CURLY_QUOTE.test(text))
    return 'has curly quotes, which are taken literally; use straight quotes';
  if (VARIABLE.test(text))
    return 'has a variable, which is taken literally; substitute it before you apply the file';
  return undefined;
}

export function keyPitfall(text: string): string | undefined {
  const wildcard =
    'has a "*", which is taken literally; a prefix needs no wildcard to cover the keys that start with it';
  return namePitfall(text) ?? (text.includes('*') ? wildcard : undefined);
}
