// The output formats of `--write-out`. Each is loaded when a command uses it.

import { ExitCode, Failure } from '../command/failure.js';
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
  if (!Object.hasOwn(FORMATS, format))
    throw new Failure(ExitCode.badFeature, 'unsupported output format');
  const printer = await FORMATS[format]();
  if (prints !== undefined && printer[prints] === undefined) {
    throw new Failure(ExitCode.badFeature, `${format} not supported as output format`);
  }
  return printer;
}
