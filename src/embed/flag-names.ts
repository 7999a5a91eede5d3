// The options of the server as a program writes them: the name of the flag in camelCase, with the
// unit behind it where the flag's value has one.
//
//   --quota-backend-bytes=1000000    quotaBackendBytes: 1_000_000
//   --backend-batch-interval=50ms    backendBatchIntervalMs: 50
//
// The table is the server's own (server/options.ts), so what a flag takes is taken here, and what it
// refuses is refused in the same words.

import type { OptionRow } from '../config/option-row.js';
import { OPTION_GROUPS } from '../config/options.js';

/** Units of whole numbers, which only the help of these flags tells. */
const UNITS: Readonly<Record<string, string>> = {
  'heartbeat-interval': 'Ms',
  'election-timeout': 'Ms',
  'auth-token-ttl': 'Seconds',
  'snapshot-interval': 'Seconds',
};

/** About the process, its command line or its log, which are the program's own business. */
const OF_THE_PROCESS = new Set([
  ...['logger', 'log-outputs', 'log-level', 'log-format'],
  ...['enable-log-rotation', 'log-rotation-config-json'],
  ...['audit-log', 'audit-log-max-size', 'audit-log-max-backups'],
  ...['enable-pprof', 'memory-mlock', 'config-file', 'version'],
]);
/** Nothing happens, whatever they say. */
const WITHOUT_EFFECT = new Set([
  ...['backend-bbolt-freelist-type', 'socket-reuse-address'],
  ...['discovery-fallback', 'v2-deprecation'],
]);

/** In the order of the table. */
export const FLAGS: ReadonlyMap<string, OptionRow> = new Map(
  OPTION_GROUPS.filter(({ title }) => title !== 'Distributed tracing')
    .flatMap(({ rows }): readonly OptionRow[] => rows)
    .filter(
      ({ isUnsupported, name }) =>
        !isUnsupported && !OF_THE_PROCESS.has(name) && !WITHOUT_EFFECT.has(name),
    )
    .map((row) => [optionName(row), row]),
);

function optionName({ name, type }: OptionRow): string {
  const camel = name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
  return camel + (type === 'duration' ? 'Ms' : (UNITS[name] ?? ''));
}
