// Makes src/wire/gen/*.ts from proto/*.proto:   npm run gen
//
// One module per package with the messages' straight-line codecs, their descriptions (for the JSON
// gateway, text form and comparisons) and enums; three modules about services. A test makes the
// same texts in memory and compares, so the committed modules never lag behind the schemas.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { emitModules } from '../proto/emit-module.js';
import { parseSchema, type Schema } from '../proto/schema.js';

/** Reads proto/*.proto under the project's root. */
export function readSchema(root: string): Schema {
  const files = new Map<string, string>();
  for (const file of readdirSync(join(root, 'proto')).sort()) {
    if (file.endsWith('.proto')) files.set(file, readFileSync(join(root, 'proto', file), 'utf8'));
  }
  return parseSchema(files);
}

/** File name → text of every generated module. */
export function generate(root: string): Map<string, string> {
  return emitModules(readSchema(root));
}
