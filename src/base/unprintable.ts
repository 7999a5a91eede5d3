// Characters that a terminal or editor hides or acts on: controls, format characters such as
// U+202E, which reverses the text after it, and line separators.

const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** A search for this is several times faster than one for Unicode categories. */
const NOT_PRINTABLE_ASCII = /[^ -~]/;

export function hasUnprintable(text: string): boolean {
  return NOT_PRINTABLE_ASCII.test(text) && text.search(UNPRINTABLE) >= 0;
}

/** `JSON.stringify` with these characters as `\uXXXX`, which parses to the same value. */
export function printableJson(value: unknown): string {
  const json = JSON.stringify(value);
  if (!NOT_PRINTABLE_ASCII.test(json)) return json;
  return json.replace(UNPRINTABLE, (character) => character.split('').map(escapeUnit).join(''));
}

function escapeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
