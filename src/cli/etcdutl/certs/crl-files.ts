// The certificate revocation lists (CRLs) in ca/ and in the members' directories.

import type { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CERTS_DIR_CRLS, CERTS_DIR_FILES } from '../../../base/certs-dir.js';
import { isForeignCrl, revocationError, subjectsOf } from '../../../rpc/tls/revocation.js';
import { parseRevoked, type Revoked } from '../../../rpc/tls/tls-files.js';
import { parseCertificate } from '../../../wire/x509/x509.js';
import { ExitCode, Failure } from '../../command/failure.js';
import { type Authority, type CaFile, issueCrl } from './authority.js';
import { readText } from './files.js';
import { type Issued, Ledger } from './ledger.js';
import { nowSeconds } from './validity.js';

export function isRevokedIn(
  directory: string,
  ca: CaFile,
  chain: readonly X509Certificate[],
): boolean {
  const ders = chain.map(({ raw }) => raw);
  return revocationError(ders, readCrl(directory, ca)) !== undefined;
}

/** Also has the entries of the CRLs in `directories`, so that a lost record revives no certificate. */
export function currentCrl(
  ca: Authority,
  revoked: readonly Issued[],
  directories: readonly string[],
): Uint8Array {
  const issuer = parseCertificate(ca.certificate.raw)?.subject ?? '';
  const listed = directories.flatMap((one) => [...(readCrl(one, ca.file).get(issuer) ?? [])]);
  const times = new Map(listed.map((serial) => [serial, nowSeconds()]));
  for (const { serial, role, revokedSeconds = nowSeconds() } of revoked)
    if ((role === 'peer') === (ca.file === CERTS_DIR_FILES.peer.ca))
      times.set(serial, revokedSeconds);
  const entries = Array.from(times, ([serial, revokedSeconds]) => ({
    serial: Buffer.from(serial, 'hex'),
    revokedSeconds,
  }));
  return issueCrl(ca, entries);
}

/** Derived from the records too, in case the file in ca/ is lost. Undefined before any revocation. */
export function crlForNewMember(root: string, ca: Authority): Uint8Array | undefined {
  const directory = join(root, 'ca');
  const revoked = new Ledger(root).all().filter((one) => one.revokedSeconds);
  return revoked.length > 0 ? currentCrl(ca, revoked, [directory]) : crlBytes(directory, ca.file);
}

/** `cas` are the certificates that may have issued it. */
export function crlWarning(
  directory: string,
  ca: CaFile,
  cas: readonly Uint8Array[],
): string | undefined {
  try {
    if (!isForeignCrl(readCrl(directory, ca), subjectsOf(cas))) return undefined;
    return `${join(directory, CERTS_DIR_CRLS[ca])} is from no CA in ${ca}; replace it with the current CRL, or delete it if its CA is retired`;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return error.message;
  }
}

/** The contents, if the file exists. */
function crlBytes(directory: string, ca: CaFile): Buffer | undefined {
  const name = CERTS_DIR_CRLS[ca];
  return existsSync(join(directory, name))
    ? Buffer.from(readText(directory, name), 'latin1')
    : undefined;
}

function readCrl(directory: string, ca: CaFile): Revoked {
  const bytes = crlBytes(directory, ca);
  const revoked = bytes ? parseRevoked(bytes.toString('latin1')) : new Map();
  if (revoked !== undefined) return revoked;
  const fix = 'delete it, and repeat any "etcdutl certs revoke" to write it again';
  throw new Failure(
    ExitCode.error,
    `${join(directory, CERTS_DIR_CRLS[ca])} is not a valid CRL; ${fix}`,
  );
}
