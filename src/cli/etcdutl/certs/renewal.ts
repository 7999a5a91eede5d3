// `certs renew`. Keys and names stay, so any mix of old and new files works: after a crash, while
// the files are copied to a member, and while that member reads them.

import type { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { CERTS_DIR_FILES, type CertificateRole } from '../../../base/certs-dir.js';
import { quote } from '../../../base/quote.js';
import { SERVER_AUTH } from '../../../wire/x509/issued-certificate.js';
import type { CallParts } from '../../command/execution.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import type { FlagValues } from '../../command/flag-set.js';
import type { Outputs } from '../../command/output.js';
import {
  type Authority,
  authorityFor,
  CA_FILES,
  checkAuthority,
  extendAuthority,
  identityOf,
  issue,
  readAuthority,
} from './authority.js';
import { isCrlDamaged, isRevokedIn, refreshCrls } from './crl-files.js';
import { type Holder, holdersIn, readCertificates, replaceFile, rootOf } from './files.js';
import { type Issued, Ledger, newRecord } from './ledger.js';
import { expiryText, newValidity, renewedValidity, type Validity } from './validity.js';

interface Replacement {
  readonly path: string;
  readonly pem: string;
  readonly renewed: X509Certificate;
}

/** Collected before the first write. */
interface Plan {
  readonly flags: FlagValues;
  readonly ledger: Ledger;
  readonly records: Issued[];
  readonly validities: Validity[];
}

export async function renew({ flags, operands, out, errors }: CallParts & Outputs): Promise<void> {
  const root = rootOf(flags);
  const extendsCas = flags.boolean('ca');
  if (flags.isGiven('ca-days') && !extendsCas) throw badArguments('--ca-days requires --ca');
  if (extendsCas && operands.length > 0)
    throw badArguments('--ca takes no names, because every member and client needs the new CA');
  if (flags.isGiven('days')) newValidity(flags, 'days');
  const plan: Plan = { flags, ledger: new Ledger(root), records: [], validities: [] };
  const stored = CA_FILES.map((file) => readAuthority(root, file));
  // This precedes the plan, so that no revoked certificate is renewed because a CRL is lost.
  refreshCrls(root, stored, errors);
  const damaged = CA_FILES.find((file) => isCrlDamaged(join(root, 'ca'), file));
  if (damaged !== undefined)
    throw new Failure(
      ExitCode.error,
      `the CRL of ${damaged} is damaged, so nothing was renewed; follow the warning above`,
    );
  const cas = stored.map((ca) => (extendsCas ? extension(ca, plan) : ca));
  const replacements = cas.flatMap((ca) => caUpdate(ca, join(root, 'ca')));
  for (const holder of select(root, operands)) {
    const { directory, roles } = holder;
    if (isRevoked(root, holder)) {
      const fix = 'to issue new keys, move it away and add it again';
      if (operands.length > 0) throw new Failure(ExitCode.error, `${directory} is revoked; ${fix}`);
      out.line(`Skipped ${directory}, which is revoked`);
      continue;
    }
    for (const role of roles) {
      const ca = authorityFor(cas, role);
      replacements.push(...caUpdate(ca, directory), renewal(ca, directory, role, plan));
    }
  }
  const untilSeconds = Math.max(...plan.validities.map((one) => one.untilSeconds));
  for (const ca of cas) checkAuthority(ca, { untilSeconds }, errors);
  for (const record of plan.records) plan.ledger.add(record);
  for (const { path, pem, renewed } of replacements) {
    replaceFile(path, pem);
    out.line(`Renewed ${path} until ${expiryText(renewed)}`);
  }
  if (extendsCas) refreshCrls(root, cas, errors);
}

function extension(ca: Authority, { flags, ledger, records }: Plan): Authority {
  const record = ledger.recordOf(ca.certificate, 'ca');
  const validity = renewedValidity(flags, ca.certificate, record.days);
  const extended = extendAuthority(ca, validity);
  records.push(record, newRecord(extended.certificate, 'ca', validity.days));
  return extended;
}

/** A renewal would give a revoked key a valid certificate. */
export function isRevoked(root: string, { directory, roles }: Holder): boolean {
  return roles.some((role) => {
    const { ca, cert } = CERTS_DIR_FILES[role];
    const chain = readCertificates(directory, cert);
    const { revokedSeconds } = new Ledger(root).recordOf(chain[0], role);
    return revokedSeconds !== undefined || isRevokedIn(join(root, 'ca'), ca, chain);
  });
}

function select(root: string, names: readonly string[]): Holder[] {
  const all = holdersIn(root);
  const unknown = names.find((name) => !all.some((one) => one.name === name));
  if (unknown !== undefined)
    throw badArguments(`${root} has no member or client ${quote(unknown)}`);
  return all.filter(({ name }) => names.length === 0 || names.includes(name));
}

/** Other CAs that the operator has appended to the file stay. */
function caUpdate({ file, certificate: renewed }: Authority, directory: string): Replacement[] {
  const bundle = readCertificates(directory, file);
  const isOutdated = (one: X509Certificate): boolean =>
    one.publicKey.equals(renewed.publicKey) && !one.raw.equals(renewed.raw);
  if (!bundle.some(isOutdated)) return [];
  const pem = bundle.map((one) => (isOutdated(one) ? renewed : one).toString()).join('');
  return [{ path: join(directory, file), pem, renewed }];
}

function renewal(
  ca: Authority,
  directory: string,
  role: CertificateRole,
  { flags, ledger, records, validities }: Plan,
): Replacement {
  const { cert } = CERTS_DIR_FILES[role];
  const path = join(directory, cert);
  const [old] = readCertificates(directory, cert);
  const isMember = old.keyUsage?.includes(SERVER_AUTH) === true;
  // A misplaced file must not gain this CA's signature, or another role.
  if (old.ca || !old.verify(ca.certificate.publicKey) || isMember === (role === 'client')) {
    const message = `${path} is not a ${role} certificate of this CA, so nothing was renewed; after a CA rotation, set --dir to the new directory; otherwise restore the file, or name the others to renew`;
    throw new Failure(ExitCode.error, message);
  }
  const identity = identityOf(old, isMember ? 'member' : 'client');
  const record = ledger.recordOf(old, role);
  const validity = renewedValidity(flags, old, record.days);
  const renewed = issue(ca, identity, validity);
  records.push(record, newRecord(renewed, role, validity.days));
  validities.push(validity);
  return { path, pem: renewed.toString(), renewed };
}
