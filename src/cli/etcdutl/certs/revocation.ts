// `certs revoke`. It marks the records, and then derives the CRLs from them, so repeating the command
// completes an interrupted one.

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CERTS_DIR_CRLS, CERTS_DIR_FILES } from '../../../base/certs-dir.js';
import { quote } from '../../../base/quote.js';
import type { CallParts } from '../../command/execution.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import type { Output, Outputs } from '../../command/output.js';
import { type Authority, authorityFor, CA_FILES, readAuthority } from './authority.js';
import { publishCrls } from './crl-files.js';
import { holdersIn, readCertificates, rootOf } from './files.js';
import { type Issued, Ledger } from './ledger.js';
import { nowSeconds } from './validity.js';

interface Current {
  readonly records: readonly Issued[];
  /** The path of a certificate from another CA, by its directory. */
  readonly foreign: ReadonlyMap<string, string>;
}

export async function revoke({ flags, operands, out, errors }: CallParts & Outputs): Promise<void> {
  if (operands.length === 0)
    throw badArguments('a name is required, as in "etcdutl certs revoke alice"');
  const root = rootOf(flags);
  const cas = CA_FILES.map((file) => readAuthority(root, file));
  const ledger = new Ledger(root);
  const { records: current, foreign } = currentRecords(root, cas, errors);
  const found = [...current, ...ledger.all()];
  const known = [...new Map(found.map((record) => [record.serial, record])).values()];
  const isOld = known.some(({ role, isAdopted }) => role === 'ca' && isAdopted);
  const selections = operands.map((operand) => select(known, operand, root));
  for (const record of selections.flat()) ledger.store({ revokedSeconds: nowSeconds(), ...record });
  publishCrls(root, cas, { errors, isRevoking: true });
  for (const records of selections) {
    for (const record of records)
      out.line(`Revoked the ${record.role} certificate ${record.serial} of ${record.name}`);
    if (isOld || records.some(({ isAdopted }) => isAdopted))
      errors.line(gapWarning(root, records[0]));
  }
  const missed = selections
    .flat()
    .map((one) => foreign.get(join(root, folderOf(one))))
    .find(Boolean);
  if (missed !== undefined)
    throw new Failure(
      ExitCode.error,
      `${missed} is from another CA and stays valid; after a CA rotation, repeat this command with the new --dir. Copy the CRLs in ${join(root, 'ca')} only to members that still trust its CAs`,
    );
  const files = Object.values(CERTS_DIR_CRLS).map((name) => join(root, 'ca', name));
  out.line(`To apply it, copy ${files.join(' and ')} into the --certs-dir of every member`);
}

/** Of the certificates that are in the directory now, whatever their folders are called. */
function currentRecords(root: string, cas: readonly Authority[], warnings: Output): Current {
  const foreign = new Map<string, string>();
  const ledger = new Ledger(root);
  const records = cas.map(({ certificate }) => ledger.recordOf(certificate, 'ca'));
  for (const { directory, roles } of holdersIn(root)) {
    for (const role of roles) {
      const { cert } = CERTS_DIR_FILES[role];
      if (!existsSync(join(directory, cert))) continue;
      try {
        const [leaf] = readCertificates(directory, cert);
        if (leaf.verify(authorityFor(cas, role).certificate.publicKey))
          records.push(ledger.recordOf(leaf, role));
        else foreign.set(directory, join(directory, cert));
      } catch (error) {
        // A damaged file of another holder must not delay a revocation.
        if (!(error instanceof Failure)) throw error;
        warnings.line(`Warning: ${error.message}`);
      }
    }
  }
  return { records, foreign };
}

function select(known: readonly Issued[], operand: string, root: string): Issued[] {
  const paths = [resolve(operand), resolve(root, operand)];
  const records = known.filter(
    (one) =>
      one.role !== 'ca' && (one.name === operand || paths.includes(resolve(root, folderOf(one)))),
  );
  const folders = [...new Set(records.map(folderOf))].sort();
  if (folders.length > 1)
    throw badArguments(`${quote(operand)} is a client and a member; write ${folders.join(' or ')}`);
  if (records.length > 0) return records;
  throw badArguments(
    `${root} has no certificate of ${quote(operand)}; check the name and --dir. If release 0.4.0 issued it, put its directory back`,
  );
}

function folderOf({ role, name }: Issued): string {
  return `${role === 'client' ? 'clients' : 'members'}/${name}`;
}

function gapWarning(root: string, record: Issued): string {
  const copy = join(root, `${folderOf(record)}.old`);
  return (
    `Warning: the records in ${root} are incomplete, as release 0.4.0 kept none. If it renewed or replaced a certificate of ` +
    `${record.name}, the earlier one stays valid until it expires. Put a copy of it in ${copy} and repeat this command, or rotate the CAs`
  );
}
