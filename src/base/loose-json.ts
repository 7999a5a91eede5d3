// Reads JSON whose fields the caller validates.

/** An empty object for anything that is not the JSON of one. */
export function parseJson(text: string): Record<string, unknown> {
  try {
    return { ...JSON.parse(text) };
  } catch {
    return {};
  }
}
