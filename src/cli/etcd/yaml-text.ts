// YAML as etcd reads it: version 1.1, in which `yes` and `on` are booleans and 010 is eight, but
// times stay texts; the first document counts, and of two equal keys the last. A program of its own
// in the build, since only a server with a configuration file needs the parser.

import { parseAllDocuments } from 'yaml';

/** What Go's parser does not know of YAML 1.1, or gives back as the text that it was. */
const FOREIGN_TAGS = ['timestamp', 'binary', 'omap', 'pairs', 'set'].map(
  (name) => `tag:yaml.org,2002:${name}`,
);
const BASE_60 = 'TIME';

export type YamlResult = { readonly value: unknown } | { readonly complaint: string };

export function parseYaml(text: string): YamlResult {
  const documents = parseAllDocuments(text, {
    version: '1.1',
    intAsBigInt: true,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'error',
    customTags: (tags) =>
      tags.filter(
        (tag) =>
          typeof tag === 'string' || !(FOREIGN_TAGS.includes(tag.tag) || tag.format === BASE_60),
      ),
  });
  if (!Array.isArray(documents)) return { value: undefined };
  const first = documents[0];
  const error = first?.errors[0];
  if (first === undefined) return { value: undefined };
  if (error !== undefined) {
    const line = text.slice(0, error.pos[0]).split('\n').length;
    return { complaint: `line ${line}: ${error.message}` };
  }
  try {
    return { value: first.toJS() };
  } catch (thrown) {
    // An alias that names nothing, or makes too much of little.
    return { complaint: thrown instanceof Error ? thrown.message : String(thrown) };
  }
}
