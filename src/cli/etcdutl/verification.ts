// What ETCD_VERIFY asks for: that log and database of a data directory fit together.
// Source: etcd server/verify/verify.go.

import { silentLogger, type Logger } from '../../base/log.js';
import type { Host } from '../../host/host.js';
import { dataDirPaths } from '../../storage/datadir.js';
import { replayWal } from '../../storage/wal/wal-replay.js';
import { ExitCode, Failure } from '../command/failure.js';
import type { Call } from './call.js';
import { openForWriting } from './database-file.js';

export function isVerificationWanted(
  environment: Readonly<Record<string, string | undefined>>,
): boolean {
  const wanted = (environment.ETCD_VERIFY ?? '').toLowerCase();
  return wanted === 'all' || wanted === 'storage_wal';
}

/** A restored member stands exactly where its log ends. */
export async function verifyMember(
  call: Call,
  host: Host,
  log: Logger,
  options: { readonly dataDir: string; readonly walDir: string },
): Promise<void> {
  const { dataDir, walDir } = options;
  log.info('verification of persisted state', { 'data-dir': dataDir });
  const backend = await openForWriting(call, host, dataDirPaths(options).dbPath);
  const index = backend.consistentIndex();
  const term = backend.consistentTerm();
  backend.abandon();
  const replay = replayWal(host.disk, { directory: walDir, logger: silentLogger });
  const complaint =
    replay.kind === 'wal-error'
      ? replay.message
      : positionComplaint({ index, term }, replay.hardState);
  if (complaint !== undefined) {
    log.error('verification of persisted state failed', { 'data-dir': dataDir, error: complaint });
    throw new Failure(ExitCode.error, complaint);
  }
  log.info('verification: consistentIndex OK', {
    'backend-consistent-index': index,
    'hardstate-commit': index,
  });
  log.info('verification of persisted state successful', { 'data-dir': dataDir });
}

function positionComplaint(
  { index, term }: { readonly index: number; readonly term: number },
  state: { readonly commit: number; readonly term: number },
): string | undefined {
  if (index !== state.commit) {
    return `backend.ConsistentIndex (${index}) expected == WAL.HardState.commit (${state.commit})`;
  }
  if (term === state.term) return undefined;
  return `backend.Term (${term}) expected == WAL.HardState.term, (${state.term})`;
}
