// What a crash has left is judged: first the database file as it lies there, then by a member that
// is started from it and must serve everything that was acknowledged, and go on.

import { fail } from '../../../src/base/assert.js';
import { bytesEqual } from '../../../src/base/bytes.js';
import type { DiskFile } from '../../../src/host/host.js';
import { createPrng } from '../../../src/host/prng.js';
import { type DiskFaults, NO_DISK_FAULTS } from '../../../src/sim/world/disk-faults.js';
import { SimDisk } from '../../../src/sim/world/sim-disk.js';
import type { SimDrive } from '../../../src/sim/world/sim-drive.js';
import type { SimInode } from '../../../src/sim/world/sim-inode.js';
import { violation } from '../../../src/sim/violation.js';
import type { Backend } from '../../../src/storage/backend/backend.js';
import { type CheckResult, checkFile } from '../../../src/storage/bolt/check.js';
import { isUnborn, readMeta, validMetas } from '../../../src/storage/bolt/meta.js';
import { DamagedFile, type Meta } from '../../../src/storage/bolt/page.js';
import {
  newHashKVRequest,
  newPutRequest,
  newRangeRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import type { Finding, Ledger } from './ledger.js';
import { nameOf, PATHS, Session } from './session.js';

const NEW_PAGE_BYTES = 4096;

export interface Remains {
  /** Shows what a new start finds; used up by the judgement. */
  readonly drive: SimDrive;
  readonly ledger: Ledger;
  readonly seed: number;
  /** How it came to be, for the message. */
  readonly where: string;
  /** Of the start; until it serves. */
  readonly faults?: DiskFaults;
}

/** What the started member shows, before it writes on. */
export function judgeRemains({ drive, ledger, seed, where, faults }: Remains): Finding {
  const soundness = checkDatabase(drive, where);
  let isServing = false;
  const session = new Session({
    seed,
    drive,
    faults: {
      judge: () => undefined,
      see: (operation, moment) => {
        if (!isServing) faults?.see?.(operation, moment);
      },
    },
    booted: ({ backend }) => {
      if (soundness !== undefined) checkAccounts(backend, soundness, where);
    },
    events: {
      ready: () => {
        isServing = true;
      },
    },
  });
  try {
    session.start();
    if (session.gone !== undefined) violation(`it does not start, ${nameOf(session.gone)}`);
    const finding = findingOf(session, where);
    ledger.judge(finding);
    const put = newPutRequest({ key: 'life goes on', value: new Uint8Array(9) });
    const revision = session.answerTo({ kind: 'put', message: put }).message.header?.revision;
    if (revision !== finding.revision + 1) violation(`a put has revision ${revision}`);
    return finding;
  } catch (error) {
    if (String(error).includes(where)) throw error;
    throw new Error(`${where}: ${String(error)}`, { cause: error });
  }
}

function findingOf(session: Session, where: string): Finding {
  const all = newRangeRequest({ key: '\0', rangeEnd: '\0' });
  const range = session.answerTo({ kind: 'range', message: all });
  const hash = session.answerTo({ kind: 'hash-kv', message: newHashKVRequest() });
  if (range.kind !== 'range' || hash.kind !== 'hash-kv') return fail('answers fit the requests');
  const { hashRevision, compactRevision } = hash.message;
  const { kvs } = range.message;
  return { revision: hashRevision, compactRevision, hash: hash.message.hash, kvs, where };
}

interface Soundness extends CheckResult {
  readonly meta: Meta;
}

/**
 * The newest root's pages are in order; and those of the root before it, as long as a power loss
 * may bring it back. undefined: no database was made yet.
 */
function checkDatabase(drive: SimDrive, where: string): Soundness | undefined {
  const inode = drive.inodeAt(PATHS.dbPath);
  if (inode === undefined) return undefined;
  const later = (): never => fail('a check at rest waits for nothing');
  const disk = new SimDisk({ drive, prng: createPrng(0), later, faults: NO_DISK_FAULTS });
  const file = disk.open(PATHS.dbPath, { mode: 'read' });
  if (isUnborn(file, NEW_PAGE_BYTES)) return undefined;
  try {
    const meta = readMeta(file, NEW_PAGE_BYTES);
    // The previous root must be intact until the newest one is durable.
    const before = validMetas(file).find(({ txid }) => txid < meta.txid);
    if (before !== undefined && !isOnPlatter(inode, meta)) checkRoot(file, before, where);
    return { ...checkRoot(file, meta, where), meta };
  } catch (error) {
    if (!(error instanceof DamagedFile)) throw error;
    return violation(`${where}: the database is damaged: ${error.message}`);
  }
}

/** Whether no power loss takes this root away. */
function isOnPlatter(inode: SimInode, { txid, pageSizeBytes }: Meta): boolean {
  const [seen, durable] = [new Uint8Array(pageSizeBytes), new Uint8Array(pageSizeBytes)];
  const positionBytes = (txid % 2) * pageSizeBytes;
  inode.view.read(seen, positionBytes);
  inode.readDurable(durable, positionBytes);
  return bytesEqual(seen, durable);
}

function checkRoot(file: DiskFile, meta: Meta, where: string): CheckResult {
  const result = checkFile(file, { meta });
  const [finding] = result.findings;
  if (finding !== undefined) violation(`${where}: root ${meta.txid} is damaged: ${finding}`);
  return result;
}

/** What the member takes for free or pending, and what is reached: together every page, once. */
function checkAccounts(backend: Backend, { meta, reachedPages }: Soundness, where: string): void {
  // The first file, as bbolt makes it, stores its free pages: those are reached and pending.
  if (meta.freelistPage !== undefined) return;
  const freePages = (backend.sizeBytes() - backend.sizeInUseBytes()) / meta.pageSizeBytes;
  const pages = reachedPages + freePages + backend.pendingPages();
  if (pages === meta.pagesEnd) return;
  violation(`${where}: ${meta.pagesEnd} pages, ${pages} of them reached, free or pending`);
}
