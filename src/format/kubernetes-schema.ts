// Parses the generated table of Kubernetes' types. A line of KUBERNETES_KINDS has an apiVersion and
// its kinds, and a line of KUBERNETES_MESSAGES has the fields of one message:
//
//   v1 Pod#9          the kind Pod of v1 is message 9
//   2containers*#146  field 2, `containers`, is a list of message 146
//   name              a string, with the number after that of the previous field
//   #int, #time …     a scalar, or a message with its own JSON encoding
//
// The marks are `*` for a list, `%` for a map, `^` for a message whose fields are inlined, and `!`
// for a field whose zero value is printed.

import { KUBERNETES_KINDS, KUBERNETES_MESSAGES } from './kubernetes-fields.js';

export interface FieldSchema {
  readonly number: number;
  readonly name: string;
  readonly mark: string;
  /** The index of a message, the name of another type, or '' for a string. */
  readonly type: number | string;
  /** The position in its message. */
  readonly order: number;
}

/** By field number. */
export type MessageSchema = ReadonlyMap<number, FieldSchema>;

const MESSAGES: readonly MessageSchema[] = KUBERNETES_MESSAGES.map(parseMessage);
const KINDS: ReadonlyMap<string, number> = new Map(KUBERNETES_KINDS.flatMap(parseKinds));

export function schemaOfKind(apiVersion: string, kind: string): MessageSchema | undefined {
  const index = KINDS.get(`${apiVersion} ${kind}`);
  return index === undefined ? undefined : schemaOfMessage(index);
}

export function schemaOfMessage(index: number): MessageSchema {
  return MESSAGES[index];
}

function parseKinds(line: string): [string, number][] {
  const [apiVersion, ...kinds] = line.split(' ');
  return kinds.map((entry) => {
    const [kind, index] = entry.split('#');
    return [`${apiVersion} ${kind}`, Number(index)];
  });
}

function parseMessage(line: string): MessageSchema {
  const fields = new Map<number, FieldSchema>();
  let number = 0;
  for (const match of line.matchAll(/(\d*)([\w-]+)([*%^!]?)#?(\d*)(\S*)/g)) {
    const [, digits, name, mark, index, typeName] = match;
    number = digits === '' ? number + 1 : Number(digits);
    const type = index === '' ? typeName : Number(index);
    fields.set(number, { number, name, mark, type, order: fields.size });
  }
  return fields;
}
