// Formats the versions that `history` prints. Only `-w yaml` and `--diff` load the decoder.

import { fromLatin1 } from '../../../../base/bytes.js';
import { printableJson } from '../../../../base/unprintable.js';
import type { KeyValue } from '../../../../wire/gen/mvccpb.js';
import { textOf } from '../../../keys/key-text.js';
import type { Invocation } from '../../invocation.js';
import { bytesField } from '../../transfer/export-format.js';

/** The result must receive the versions of each key in order. */
export async function versionFormatter(call: Invocation): Promise<(kv: KeyValue) => string> {
  const isDiff = call.flags.boolean('diff');
  const lineOf = call.format === 'json' ? jsonLine : textLine;
  if (!isDiff && call.format !== 'yaml') return (kv) => lineOf(call, kv, undefined);
  const { eventYaml, valueDiff } = await import('../../../../format/record-yaml.js');
  const options = { hex: call.flags.boolean('hex') };
  const previous = new Map<string, Uint8Array>();
  const diffOf = ({ key, version, value }: KeyValue): string | undefined => {
    const before = previous.get(key);
    previous.delete(key);
    if (version === 0) return undefined;
    // A copy, because a view would keep its whole response in memory.
    previous.set(key, new Uint8Array(value));
    return valueDiff({ before, after: value }, options);
  };
  return (kv) => {
    const diff = isDiff ? diffOf(kv) : undefined;
    return call.format === 'yaml' ? eventYaml({ kv, diff }, options) : lineOf(call, kv, diff);
  };
}

function textLine(call: Invocation, kv: KeyValue, diff: string | undefined): string {
  const words = [`revision ${kv.modRevision}`, kv.version === 0 ? 'DELETE' : 'PUT'];
  if (call.flags.boolean('prefix')) words.push(textOf(call, fromLatin1(kv.key)));
  if (kv.version > 0 && diff === undefined) words.push(textOf(call, kv.value));
  return diff ? `${words.join(' ')}\n${diff}` : words.join(' ');
}

function jsonLine(call: Invocation, kv: KeyValue, diff: string | undefined): string {
  const { key, modRevision: revision, version, value } = kv;
  const name = call.flags.boolean('prefix') && bytesField('key', fromLatin1(key));
  const content = diff === undefined ? bytesField('value', value) : { diff };
  const fields = version === 0 ? { type: 'DELETE' } : { type: 'PUT', version, ...content };
  return printableJson({ revision, ...name, ...fields });
}
