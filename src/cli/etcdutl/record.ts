// Answers of etcdutl: one record each, in every format that etcd has for it.

import { printTable } from '../command/box-table.js';
import { unsupportedFormat } from '../command/failure.js';
import type { Output } from '../command/output.js';
import type { Call } from './call.js';

/** A fact, with the names that the formats give it. */
export interface Fact {
  /** `table`: in capitals. */
  readonly title: string;
  /** `fields` */
  readonly field: string;
  /** `json` */
  readonly key: string;
  readonly value: number | string;
  /** `simple` and `table`, where it differs from the value. */
  readonly text?: string;
}

export type PrintRecord = (facts: readonly Fact[]) => void;

const FORMATS: Readonly<Record<string, (out: Output, facts: readonly Fact[]) => void>> = {
  simple: (out, facts) => out.line(textsOf(facts).join(', ')),
  table: (out, facts) => {
    const titles = facts.map((fact) => fact.title);
    printTable(titles, [textsOf(facts)], out);
  },
  fields: (out, facts) => {
    for (const { field, value } of facts) out.line(`"${field}" : ${value}`);
  },
  json: (out, facts) => {
    out.line(JSON.stringify(Object.fromEntries(facts.map(({ key, value }) => [key, value]))));
  },
};

/** Asked for before the work: a format that nobody knows ends it there. */
export function printerOf({ flags, out }: Call): PrintRecord {
  const format = flags.text('write-out');
  const print = Object.hasOwn(FORMATS, format) ? FORMATS[format] : undefined;
  if (print === undefined) {
    throw unsupportedFormat(format === 'protobuf' ? format : undefined, Object.keys(FORMATS));
  }
  return (facts) => print(out, facts);
}

function textsOf(facts: readonly Fact[]): string[] {
  return facts.map(({ text, value }) => text ?? String(value));
}
