// `migrate`: makes a data directory one that another minor version of etcd can start from.
//
// Going back is refused while the log behind the last snapshot holds what the older version does
// not know. `--force` sets the version all the same.

import type { Logger } from '../../base/log.js';
import { silentLogger } from '../../base/log.js';
import { fromLatin1 } from '../../base/bytes.js';
import { compareVersions, minorText, parseVersion, versionText } from '../../base/version.js';
import type { SemanticVersion } from '../../base/version.js';
import type { Host } from '../../host/host.js';
import { logVersion } from '../../server/boot/log-version.js';
import type { Backend } from '../../storage/backend/backend.js';
import { dataDirPaths } from '../../storage/datadir.js';
import { migrateStorage, migrationRefusal, storageVersion } from '../../storage/schema.js';
import { replayWal } from '../../storage/wal/wal-replay.js';
import { badArguments, ExitCode, Failure } from '../command/failure.js';
import { parseInteger } from '../command/go-text.js';
import type { Call } from './call.js';
import { assertExists, loggerOf, newMemberHost, openForWriting } from './database-file.js';
import { ProtobufError } from '../../wire/protobuf.js';

/** The first version that writes its own down, and the oldest that can be told from others. */
const V3_6: SemanticVersion = { major: 3, minor: 6, patch: 0 };
const OLDEST: SemanticVersion = { major: 3, minor: 5, patch: 0 };

export async function migrate(call: Call): Promise<void> {
  const { flags } = call;
  const target = targetOf(flags.text('target-version'));
  const paths = dataDirPaths({ dataDir: flags.text('data-dir'), walDir: '' });
  const host = newMemberHost(paths.dataDir);
  assertExists(host, paths.dbPath);
  const log = loggerOf(call);
  const backend = await openForWriting(call, host, paths.dbPath);
  if (backend.get('meta', 'storageVersion') === undefined && backend.consistentTerm() === 0) {
    log.error(
      'failed to detect storage version. Please make sure you are using data dir from etcd v3.5 and older',
    );
    throw failed('missing term information');
  }
  const current = storageVersion(backend);
  if (compareVersions(current, target) === 0) {
    log.info('storage version up-to-date', { 'storage-version': minorText(current) });
    return;
  }
  const newest = newestInLog(host, paths.walDir);
  if (typeof newest === 'string') {
    log.error('Failed to finalize config', { error: newest });
    throw failed(newest);
  }
  if (current.major !== target.major) {
    log.error('Changing major storage version is not supported', {
      'storage-version': versionText(current),
      'target-storage-version': versionText(target),
    });
  }
  const complaint = migrationComplaint(current, target, newest);
  if (complaint === undefined) {
    migrateStorage(backend, target, (version) =>
      log.info('updated storage version', { 'new-storage-version': versionText(version) }),
    );
  } else if (flags.boolean('force')) {
    log.info('normal migrate failed, trying with force', { error: complaint });
    force(backend, target, log);
  } else throw failed(complaint);
  await new Promise<void>((done) => backend.close(done));
}

function targetOf(text: string): SemanticVersion {
  const parts = text.split('.');
  if (parts.length !== 2) {
    const quoted = JSON.stringify(text);
    throw badArguments(`wrong target version format, expected "X.Y", got ${quoted}`);
  }
  for (const part of parts) {
    const number = parseInteger(part, { base: 10 });
    if (typeof number === 'string') {
      throw badArguments(`failed to parse target version: ${number}`);
    }
  }
  const target = parseVersion(`${text}.0`) ?? { major: 0, minor: 0, patch: 0 };
  if (compareVersions(target, OLDEST) >= 0) return target;
  throw badArguments(`target version "${minorText(target)}" not supported. Minimal "3.5"`);
}

function migrationComplaint(
  current: SemanticVersion,
  target: SemanticVersion,
  newest: SemanticVersion | undefined,
): string | undefined {
  const refusal = migrationRefusal(current, target);
  if (refusal !== undefined) return `cannot create migration plan: ${refusal}`;
  if (newest === undefined || compareVersions(target, current) >= 0) return undefined;
  if (compareVersions(target, newest) >= 0) return undefined;
  return (
    'cannot downgrade storage, WAL contains newer entries, as the target version ' +
    `(${versionText(target)}) is lower than the version (${versionText(newest)}) detected from WAL logs`
  );
}

/** Of the entries behind the last snapshot: a start applies them again. A text says why not. */
function newestInLog(host: Host, directory: string): SemanticVersion | string | undefined {
  if (host.disk.stat(directory) === undefined) {
    const words = `open ${directory}: no such file or directory`;
    return `failed to get the lastest snapshot: [readWALNames] fileutil.ReadDir failed: ${words}`;
  }
  const entriesBytesMax = Number.POSITIVE_INFINITY;
  const options = { directory, logger: silentLogger, entriesBytesMax };
  const replay = replayWal(host.disk, options);
  if (replay.kind === 'wal-error') return `failed to read wal: ${replay.message}`;
  try {
    return logVersion(replay.entries);
  } catch (error) {
    if (error instanceof ProtobufError) return `failed to read wal: ${error.message}`;
    throw error;
  }
}

function force(backend: Backend, target: SemanticVersion, log: Logger): void {
  if (compareVersions(target, V3_6) < 0) {
    backend.delete('meta', 'storageVersion');
    log.warn('forcefully cleared storage version');
    return;
  }
  backend.put('meta', 'storageVersion', fromLatin1(versionText(target)));
  log.warn('forcefully set storage version', { 'storage-version': minorText(target) });
}

function failed(complaint: string): Failure {
  return new Failure(ExitCode.error, complaint);
}
