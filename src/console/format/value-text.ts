// A value as text: objects of Kubernetes as YAML, JSON in lines, plain text as it is, bytes as hex;
// by what the bytes are, not by the name of the key.

import { decodeText } from '../../format/byte-text.js';
import { indentJson } from './json-text.js';
import { managerNames, readKubernetes } from '../../format/kubernetes-text.js';

export type Format = 'yaml' | 'json' | 'text' | 'hex';

export const FORMAT_NAMES: Readonly<Record<Format, string>> = {
  yaml: 'YAML',
  json: 'JSON',
  text: 'Text',
  hex: 'Hex',
};

const HEX_ROW_BYTES = 16;
const BINARY = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/;

export interface ValueTexts {
  /** Those that the value has, the one that says most first. */
  readonly formats: readonly Format[];
  readonly textAs: (format: Format) => string;
  /** `Pod`; undefined: it is no object of Kubernetes. */
  readonly kind: string | undefined;
  /** The names in a Kubernetes object's `managedFields`. */
  readonly managers: readonly string[];
}

/** undefined: it is no text, or has characters that would be lost in it. */
export function plainText(value: Uint8Array): string | undefined {
  const text = decodeText(value);
  return text === undefined || BINARY.test(text) ? undefined : text;
}

/** A Kubernetes Secret is shown only on request. Its annotations can repeat its data. */
export function isSecret(value: Uint8Array | undefined): boolean {
  return value !== undefined && readKubernetes(value)?.isSecret === true;
}

export function valueTexts(value: Uint8Array): ValueTexts {
  const object = readKubernetes(value);
  const text = plainText(value);
  const json = text === undefined ? undefined : indentJson(text);
  const texts: Readonly<Record<Exclude<Format, 'hex'>, string | undefined>> = {
    yaml: object?.text,
    json,
    text,
  };
  const formats = (['yaml', 'json', 'text'] as const).filter((one) => texts[one] !== undefined);
  return {
    formats: [...formats, 'hex'],
    textAs: (format) => (format === 'hex' ? hexText(value) : (texts[format] ?? '')),
    kind: object?.kind,
    managers: object ? managerNames(object) : [],
  };
}

/** Like `hexdump -C`. */
function hexText(value: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < value.length; at += HEX_ROW_BYTES) {
    const row = [...value.subarray(at, at + HEX_ROW_BYTES)];
    const digits = row.map((byte) => byte.toString(16).padStart(2, '0'));
    const left = digits.slice(0, 8).join(' ');
    const right = digits.slice(8).join(' ');
    const signs = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.'));
    const place = at.toString(16).padStart(8, '0');
    lines.push(`${place}  ${left.padEnd(23)}  ${right.padEnd(23)}  ${signs.join('')}`);
  }
  return lines.join('\n');
}
