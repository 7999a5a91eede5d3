// What the backup URLs of cloud targets share. Errors quote no parameter value, which may be a secret.

export type Query = Readonly<Partial<Record<string, string>>>;

export function parseQuery(url: URL, parameters: readonly string[]): Query {
  for (const [name, value] of url.searchParams) {
    if (!parameters.includes(name)) {
      throw new Error(`unknown parameter ${JSON.stringify(name)}; use ${parameters.join(', ')}`);
    }
    if (value.includes('?')) throw new Error(`"${name}" contains ?; separate parameters with &`);
  }
  return Object.fromEntries(url.searchParams);
}

/** Empty, or ends with a slash. */
export function parsePrefix(url: URL): string {
  if (url.hash !== '') throw new Error('write # in a prefix as %23');
  const folders = decodeURIComponent(url.pathname).split('/').filter(Boolean);
  return folders.map((folder) => `${folder}/`).join('');
}

export function isHttpUrl(text: string): boolean {
  return /^https?:\/\/./.test(text) && URL.canParse(text);
}
