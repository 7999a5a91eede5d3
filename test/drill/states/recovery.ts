// `etcdutl recover` on a set of directories keeps every acknowledged write that they have, or asks.

import { recoverLine } from '../stories/recoveries.js';
import type { Host } from '../stories/stage.js';
import { enforce } from '../violation.js';
import { type Ledger, storedKeys } from './members.js';

export interface SourceSet {
  /** The paths on the machine that recovers. */
  readonly paths: readonly string[];
  readonly ledger: Ledger;
  /** They are from one history, so `recover` must choose. */
  readonly isOrdinary: boolean;
}

const ASKS = /pass only one source|leave the source out|to use only the database/;

/** Copies the directories that have data, as they are at this moment. */
export function collectSources(hosts: readonly Host[], on: Host, prefix: string): string[] {
  return hosts
    .filter(({ machine }) => machine.list('data/member/wal').length > 0)
    .map(({ machine, name }) => {
      machine.copy('data', `${prefix}-${name}`, on.machine);
      return `${prefix}-${name}`;
    });
}

export async function checkRecovery(
  host: Host,
  { paths, ledger, isOrdinary }: SourceSet,
): Promise<'chose' | 'asked'> {
  host.machine.remove('data');
  const { code, output } = await host.attempt(recoverLine(host, paths.join(' ')));
  const detail = output.replace(/\s+/g, ' ');
  if (code !== 0) {
    if (isOrdinary || !ASKS.test(output))
      enforce({ rule: 4, kind: 'recover refuses', detail, hosts: [] });
    return 'asked';
  }
  const found = await storedKeys(host);
  const lost = [...ledger].find(([key, revision]) => found.get(key) !== revision);
  if (lost) enforce({ rule: 2, kind: `recover loses ${lost[0]}`, detail, hosts: [] });
  return 'chose';
}
