// The format `yaml`: one document for each key or event.

import { eventYaml, keyValueYaml, valueYaml } from '../../format/record-yaml.js';
import type { Printer } from './results.js';

export const yamlPrinter: Printer = {
  get: ({ response, valuesOnly, keysOnly = false }, { out, hex }) => {
    for (const kv of response.kvs)
      out.line(valuesOnly ? valueYaml(kv.value, { hex }) : keyValueYaml(kv, { hex, keysOnly }));
  },
  watch: ({ response: { header, events, canceled } }, { out, hex }) => {
    if (events.length === 0 && !canceled)
      out.line(`---\ntype: PROGRESS\nrevision: ${header?.revision ?? 0}`);
    for (const { kv, prevKv } of events)
      if (kv !== undefined) out.line(eventYaml({ kv, prevKv }, { hex }));
  },
};
