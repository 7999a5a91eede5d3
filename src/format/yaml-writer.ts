// A tree of names and texts as YAML, in the manner of `kubectl get -o yaml`.

import { Document, type ScalarTag } from 'yaml';

export type Tree = Scalar | readonly Tree[] | Names;
export type Names = ReadonlyMap<string, Tree>;

/** Told apart from a text: it needs no quotes. */
export class Plain {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type Scalar = string | Plain;

const PLAIN: ScalarTag = {
  tag: '!plain',
  default: true,
  identify: (value) => value instanceof Plain,
  resolve: (text) => new Plain(text),
  stringify: ({ value }) => (value as Plain).text,
};

export function yamlText(tree: Names): string {
  // kubectl reads YAML 1.1, in which `yes` and `on` are booleans.
  const options = { compat: 'yaml-1.1', customTags: [PLAIN], aliasDuplicateObjects: false };
  return new Document(tree, options).toString({ indentSeq: false, lineWidth: 0 }).slice(0, -1);
}
