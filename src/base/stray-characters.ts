// Detects characters that reach a flag or variable by accident: from a file with CRLF line ends, from
// `docker run --env-file`, which keeps quotes, or from systemd's EnvironmentFile, which keeps a comment
// after a value. Neither interprets shell syntax. These are legal in paths and names, so a value is never corrected.

/** After a closing quote, systemd drops the space before a comment. `etcd#2` is a name. */
const COMMENT = /(\s(#|\/\/)|\/\/\s|#(?!\d)|;).*/s;

/** A variable, a command substitution, or one of systemd's specifiers. The groups have a variable's name. */
export const SHELL_EXPANSION = /\$\{(\w+)[^}]*\}|\$([A-Za-z_]\w*)|\$\([^)]*\)|`[^`]*`|%[Hilm]/g;
/** Narrower, because a name can contain a dollar sign. */
const LIKELY_SHELL_SYNTAX = /\$\{\w[^}]*\}|\$\(\w[^)]*\)|`\w[^`]*`|(^|[/=-])\$[A-Z_]{2}|^~\//;

/** The flags and variables whose values can have any symbol. */
const SECRET = /password|user/i;

const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/\r/, 'contains a carriage return; save the file that sets it with LF line ends'],
  [/^["'“‘]|["”]$/, 'includes literal quotes; remove them'],
  [/\s[#;]|#\s/, 'includes a comment; move it to a line of its own'],
  [/^\s|\s$/, 'starts or ends with whitespace; remove it'],
  [
    LIKELY_SHELL_SYNTAX,
    'includes shell syntax that nothing has expanded; replace it with the literal value',
  ],
  [/\ufffd/, 'is not valid UTF-8; save the file that sets it as UTF-8'],
];

/** The warning omits the value, which may be a secret. */
export function strayWarning(name: string, value: string): string | undefined {
  const causes = CAUSES.filter(
    ([pattern]) => pattern !== LIKELY_SHELL_SYNTAX || !SECRET.test(name),
  );
  const cause = causes.find(([pattern]) => pattern.test(value))?.[1];
  return cause && `the value of ${name} ${cause}`;
}

export function withoutStrayCharacters(value: string): string {
  return value
    .replace(COMMENT, '')
    .trim()
    .replace(/^["'“‘](.*)["'”’]$/s, '$1');
}
