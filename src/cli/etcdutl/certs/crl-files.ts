// The certificate revocation lists (CRLs) in ca/ and in the members' directories. They are derived from
// the records, and keep the entries of every readable copy, so that a lost record revives no certificate.

import type { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CERTS_DIR_CRLS, CERTS_DIR_FILES } from '../../../base/certs-dir.js';
import {
  type CaRevocations,
  isForeignCrl,
  parseRevoked,
  type Revoked,
  revocationError,
  subjectsOf,
} from '../../../rpc/tls/revocation.js';
import { parseCertificate } from '../../../wire/x509/x509.js';
import { Failure } from '../../command/failure.js';
import type { Output } from '../../command/output.js';
import { type Authority, CA_FILES, type CaFile, issueCrl } from './authority.js';
import { holdersIn, readText, replaceFile } from './files.js';
import { type Issued, Ledger } from './ledger.js';
import { nowSeconds } from './validity.js';

/** The file in one directory. */
interface Copy {
  readonly path: string;
  readonly state: 'missing' | 'damaged' | 'foreign' | 'own';
  readonly list?: CaRevocations | undefined;
}

interface DerivedCrl {
  readonly bytes: Uint8Array;
  readonly entriesCount: number;
  readonly outdated: readonly Copy[];
}

const REWRITE = 'run "etcdutl certs renew" with the --dir of the CAs, which writes it again';

export function isRevokedIn(
  directory: string,
  ca: CaFile,
  chain: readonly X509Certificate[],
): boolean {
  const ders = chain.map(({ raw }) => raw);
  return revocationError(ders, readCrl(directory, ca) ?? new Map()) !== undefined;
}

export function isCrlDamaged(directory: string, ca: CaFile): boolean {
  return readCrl(directory, ca) === undefined;
}

/**
 * Writes the copies that are missing, damaged or out of date. Only a revocation replaces the list of another CA.
 * It repeats if a concurrent command has revoked more, because it may have replaced that one's CRLs.
 */
export function publishCrls(
  root: string,
  cas: readonly Authority[],
  { errors, isRevoking }: { readonly errors: Output; readonly isRevoking: boolean },
): void {
  const revokedCount = (): number => new Ledger(root).all().filter(isRevoked).length;
  let count: number;
  do {
    count = revokedCount();
    const crls = cas.map((ca) => derive(root, ca));
    const isInUse = crls.some(({ entriesCount }) => entriesCount > 0);
    for (const { bytes, outdated } of crls) {
      for (const { path, state } of outdated) {
        if (state === 'damaged' && !isInUse)
          errors.line(
            `Warning: ${path} is not a valid CRL, and no revocation is on record; replace it with a running member's, or delete it`,
          );
        if (!isInUse || (state === 'foreign' && !isRevoking)) continue;
        replaceFile(path, bytes);
        if (state === 'foreign') errors.line(`Warning: replaced the list of another CA in ${path}`);
        if (state === 'damaged') errors.line(`Warning: ${path} was damaged, and is written again`);
      }
    }
  } while (revokedCount() > count);
}

/** For commands that must succeed even if a record is damaged. */
export function refreshCrls(root: string, cas: readonly Authority[], errors: Output): void {
  try {
    publishCrls(root, cas, { errors, isRevoking: false });
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    errors.line(`Warning: the CRLs may be out of date: ${error.message}`);
  }
}

/** Undefined before any revocation. */
export function crlForNewMember(
  root: string,
  cas: readonly Authority[],
  ca: Authority,
): Uint8Array | undefined {
  const crls = cas.map((one) => derive(root, one));
  return crls.some(({ entriesCount }) => entriesCount > 0)
    ? crls[cas.indexOf(ca)].bytes
    : undefined;
}

/** `cas` are the certificates that may have issued it, and `records` those whose revocations it must have. */
export function crlWarning(
  directory: string,
  ca: CaFile,
  cas: readonly Uint8Array[],
  records: readonly Issued[],
): string | undefined {
  const path = join(directory, CERTS_DIR_CRLS[ca]);
  try {
    const revoked = readCrl(directory, ca);
    if (revoked === undefined) return `${path} is not a valid CRL; ${REWRITE}`;
    if (isForeignCrl(revoked, subjectsOf(cas)))
      return `${path} is from no CA in ${ca}; replace it with the current CRL, or delete it if its CA is retired`;
    const isListed = ({ serial }: Issued): boolean =>
      [...revoked.values()].some(({ serials }) => serials.has(listedSerial(serial)));
    return revokedBy(ca, records).every(isListed)
      ? undefined
      : `${path} lacks a recorded revocation; ${REWRITE}`;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return error.message;
  }
}

/** The number rises with each revocation and each extension of the CAs, also if every copy is lost. */
function derive(root: string, ca: Authority): DerivedCrl {
  const records = new Ledger(root).all();
  const members = holdersIn(root).filter(({ roles }) => roles.includes('server'));
  const directories = [join(root, 'ca'), ...members.map(({ directory }) => directory)];
  const copies = directories.map((directory) => readCopy(directory, ca));
  const lists = copies.flatMap(({ list }) => list ?? []);
  const listed = lists.flatMap(({ serials }) => [...serials]);
  const times = new Map(listed.map((serial) => [serial, nowSeconds()]));
  for (const { serial, revokedSeconds = nowSeconds() } of revokedBy(ca.file, records))
    times.set(listedSerial(serial), revokedSeconds);
  const extensionsCount = records.filter(({ role }) => role === 'ca').length - CA_FILES.length;
  const isComplete = (list?: CaRevocations): boolean => list?.serials.size === times.size;
  const number = lists.reduce(
    (highest, list) => {
      const least = (list.number ?? 0n) + (isComplete(list) ? 0n : 1n);
      return least > highest ? least : highest;
    },
    BigInt(times.size + Math.max(0, extensionsCount)),
  );
  const entries = Array.from(times, ([serial, revokedSeconds]) => ({
    serial: Buffer.from(serial, 'hex'),
    revokedSeconds,
  }));
  return {
    bytes: issueCrl(ca, { entries, number }),
    entriesCount: times.size,
    outdated: copies.filter(({ list }) => !isComplete(list) || list?.number !== number),
  };
}

function readCopy(directory: string, ca: Authority): Copy {
  const path = join(directory, CERTS_DIR_CRLS[ca.file]);
  const revoked = readCrl(directory, ca.file);
  if (revoked === undefined) return { path, state: 'damaged' };
  if (revoked.size === 0) return { path, state: 'missing' };
  const list = revoked.get(parseCertificate(ca.certificate.raw)?.subject ?? '');
  return { path, list, state: list !== undefined && revoked.size === 1 ? 'own' : 'foreign' };
}

function isRevoked({ revokedSeconds }: Issued): boolean {
  return revokedSeconds !== undefined;
}

function revokedBy(ca: CaFile, records: readonly Issued[]): Issued[] {
  const isPeerCa = ca === CERTS_DIR_FILES.peer.ca;
  return records.filter((one) => isRevoked(one) && (one.role === 'peer') === isPeerCa);
}

/** As `parseRevoked` writes it. */
function listedSerial(serial: string): string {
  return serial.replace(/^(00)+/, '');
}

/** Empty if the file does not exist, and undefined if it is damaged. */
function readCrl(directory: string, ca: CaFile): Revoked | undefined {
  const name = CERTS_DIR_CRLS[ca];
  return existsSync(join(directory, name)) ? parseRevoked(readText(directory, name)) : new Map();
}
