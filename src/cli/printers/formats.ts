// The output formats of `--write-out`. Each is loaded when a command uses it.

import { unsupportedFormat } from '../command/failure.js';
import type { Printer, ResultKind } from './results.js';

const FORMATS: Readonly<Record<string, () => Promise<Printer>>> = {
  simple: async () => (await import('./printer-simple.js')).simplePrinter,
  json: async () => (await import('./printer-json.js')).jsonPrinter,
  fields: async () => (await import('./printer-fields.js')).fieldsPrinter,
  protobuf: async () => (await import('./printer-protobuf.js')).protobufPrinter,
  table: async () => (await import('./printer-table.js')).tablePrinter,
  yaml: async () => (await import('./printer-yaml.js')).yamlPrinter,
};

/** Fails if the format does not exist, or cannot print this kind of result. */
export async function loadPrinter(
  format: string,
  prints: ResultKind | undefined,
): Promise<Printer> {
  const printer = Object.hasOwn(FORMATS, format) ? await FORMATS[format]() : undefined;
  const canPrint = (one: Printer): boolean => prints === undefined || one[prints] !== undefined;
  if (printer !== undefined && canPrint(printer)) return printer;
  const valid: string[] = [];
  for (const [name, load] of Object.entries(FORMATS)) if (canPrint(await load())) valid.push(name);
  throw unsupportedFormat(printer && format, valid);
}
