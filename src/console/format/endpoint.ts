// The entries of Go's `naming/endpoints`: the key `NAME/ID` has `{"Op":0,"Addr":…,"Metadata":…}`.

import { decodeText } from '../../format/byte-text.js';
import { keyOfText } from './bytes.js';

/** A field of the metadata. The name is '' for an item of a list, and for a single value. */
export type Label = readonly [name: string, value: string];

export interface Endpoint {
  readonly address: string;
  readonly labels: readonly Label[];
  /** `NAME/`, or '' if the key has no name before its ID. */
  readonly prefix: string;
  /** False for what is more likely a setting with an `addr` field. Clients list both. */
  readonly isRegistration: boolean;
}

interface Entry {
  readonly key: string;
  readonly value: Uint8Array;
  readonly lease?: string | undefined;
}

const FIELDS = ['op', 'addr', 'metadata'];
const LABEL_VALUES_MAX = 3;

/** Like Go, ignores the case of field names. Returns undefined for another format. */
export function parseEndpoint({ key, value, lease }: Entry): Endpoint | undefined {
  const written = parseFields(value);
  const fields = new Map(written.map(([name, field]) => [name.toLowerCase(), field]));
  const address = fields.get('addr');
  if (typeof address !== 'string') return undefined;
  // The usual ID is the address, which has slashes if it is a URL.
  const suffix = `/${keyOfText(address)}`;
  const isIdAddress = key.endsWith(suffix);
  const nameLength = isIdAddress ? key.length - suffix.length : key.lastIndexOf('/');
  const prefix = nameLength > 0 ? key.slice(0, nameLength + 1) : '';
  const isAsGoWrites = fields.has('op') || written.some(([name]) => name === 'Addr');
  const isRegistration =
    prefix !== '' &&
    [...fields.keys()].every((name) => FIELDS.includes(name)) &&
    (isAsGoWrites || isIdAddress || lease !== undefined);
  return { address, labels: labelsOf(fields.get('metadata')), prefix, isRegistration };
}

/** One label per name, with the values that the instances have, or the number of those. */
export function mergeLabels(labels: readonly Label[]): Label[] {
  const byName = new Map<string, Set<string>>();
  for (const [name, value] of labels) byName.set(name, (byName.get(name) ?? new Set()).add(value));
  return [...byName].flatMap(([name, distinct]): Label[] => {
    const values = [...distinct].sort();
    if (name === '') return values.map((value) => [name, value]);
    return [
      [name, values.length > LABEL_VALUES_MAX ? `${values.length} values` : values.join(', ')],
    ];
  });
}

function parseFields(value: Uint8Array): [string, unknown][] {
  try {
    const parsed = JSON.parse(decodeText(value) ?? '');
    return typeof parsed === 'object' ? Object.entries(parsed) : [];
  } catch {
    return [];
  }
}

function labelsOf(metadata: unknown): Label[] {
  if (metadata === undefined || metadata === null || metadata === '') return [];
  if (Array.isArray(metadata)) return metadata.map((item) => ['', textOf(item)]);
  if (typeof metadata !== 'object') return [['', textOf(metadata)]];
  return Object.entries(metadata).map(([name, value]) => [name, textOf(value)]);
}

function textOf(value: unknown): string {
  try {
    return typeof value === 'string' ? value : JSON.stringify(value);
  } catch {
    // Browsers parse deeper nesting than they can write.
    return '…';
  }
}
