// What the fields of Kubernetes' objects are called. The first line of the table names the kinds,
// each further line the fields of a message:
//
//   v1 Pod#9          the kind Pod of v1 is the message in line 9
//   2containers*#146  field 2, `containers`, is a list of the message in line 146; a field without a
//                     number has the next one
//   %   a map          ^   its fields stand among those of the message that has it
//   ?   true or false  !   also zero is said: it is not the same as nothing
//   #time, #quantity … a message that is one value to people

import { KUBERNETES_FIELDS } from './kubernetes-fields.js';

export interface FieldName {
  readonly name: string;
  readonly marks: string;
  /** A line, or the name of a value; '': a text or a number. */
  readonly type: string;
}

export type FieldNames = ReadonlyMap<number, FieldName>;

export function namesOfKind(apiVersion: string, kind: string): FieldNames | undefined {
  const entry = (KUBERNETES_FIELDS[0] ?? '')
    .split(',')
    .find((one) => one.startsWith(`${apiVersion} ${kind}#`));
  return entry === undefined ? undefined : namesOfMessage(entry.split('#')[1] ?? '');
}

/** undefined: it is no message. */
export function namesOfMessage(type: string): FieldNames | undefined {
  const line = /^\d+$/.test(type) ? KUBERNETES_FIELDS[Number(type) + 1] : undefined;
  if (line === undefined) return undefined;
  let last = 0;
  const names = new Map<number, FieldName>();
  for (const field of line.matchAll(/(\d*)(\w+)([*%^?!]*)(?:#([\w-]+))?/g)) {
    const [, number = '', name = '', marks = '', type = ''] = field;
    last = number === '' ? last + 1 : Number(number);
    names.set(last, { name, marks, type });
  }
  return names;
}
