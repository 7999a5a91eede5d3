// `certs list`, for the directory of `certs init` or that of one member or client. It needs no key.

import type { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { CERTS_DIR_FILES, type CertificateRole } from '../../../base/certs-dir.js';
import { hasUnprintable, printableJson } from '../../../base/unprintable.js';
import { TrustStore } from '../../../host/node/x509/trust-store.js';
import { printTable } from '../../command/box-table.js';
import type { CallParts } from '../../command/execution.js';
import { ExitCode, Failure } from '../../command/failure.js';
import type { Outputs } from '../../command/output.js';
import { CA_FILES, hostsOf, subjectOf } from './authority.js';
import { holdersIn, namesIn, readCertificates, readText, rootOf } from './files.js';
import { DAY_SECONDS, expiryText, nowSeconds, validityError, validityOf } from './validity.js';

interface Row {
  readonly file: string;
  readonly commonName?: string | undefined;
  readonly hosts?: readonly string[];
  readonly expires?: string;
  readonly daysLeft?: number;
  readonly status: string;
}

const COLUMNS = ['file', 'common name', 'hosts', 'expires', 'days left', 'status'];
const ROLES = ['server', 'peer', 'client'] as const;

export async function list({ flags, out }: CallParts & Outputs): Promise<void> {
  const format = flags.text('write-out');
  if (!['simple', 'table', 'json'].includes(format))
    throw new Failure(ExitCode.badFeature, `${format} not supported as output format`);
  const root = rootOf(flags);
  const rows = rowsIn(root).map((row) => {
    const isDue = row.status === 'ok' && (row.daysLeft ?? 0) < flags.integer('min-days');
    return isDue ? { ...row, status: 'expires soon' } : row;
  });
  if (rows.length === 0)
    throw new Failure(ExitCode.error, `found no certificates in ${root}; check --dir`);
  if (format === 'json') out.line(printableJson(rows));
  else printTable(COLUMNS, rows.map(cellsOf), out);
  const { length } = rows.filter(({ status }) => status !== 'ok');
  if (length > 0)
    throw new Failure(ExitCode.error, `${length} of ${rows.length} certificates need attention`);
}

function rowsIn(root: string): Row[] {
  const names = namesIn(root);
  const own = ROLES.filter((role) => names.some((name) => name.startsWith(`${role}.`)));
  return [
    ...(names.includes('ca') ? CA_FILES.map((file) => rowOf(join(root, 'ca'), file)) : []),
    ...CA_FILES.filter((file) => names.includes(file)).map((file) => rowOf(root, file)),
    ...[{ directory: root, roles: own }, ...holdersIn(root)].flatMap(({ directory, roles }) =>
      roles.map((role) => rowOf(directory, CERTS_DIR_FILES[role].cert, role)),
    ),
  ];
}

/** Without a role, the file is a CA bundle. The latest CA counts, as a rotation leaves retired ones. */
function rowOf(directory: string, name: string, role?: CertificateRole): Row {
  const file = join(directory, name);
  try {
    const chain = readCertificates(directory, name);
    const endOf = (one: X509Certificate): number => validityOf(one).untilSeconds;
    const [certificate] = role ? chain : chain.sort((a, b) => endOf(b) - endOf(a));
    return {
      file,
      commonName: subjectOf(certificate).commonName,
      hosts: hostsOf(certificate),
      expires: expiryText(certificate),
      daysLeft: Math.floor((endOf(certificate) - nowSeconds()) / DAY_SECONDS),
      status: validityError(certificate) ?? (role && chainError(chain, directory, role)) ?? 'ok',
    };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return { file, status: error.message };
  }
}

function chainError(
  chain: readonly X509Certificate[],
  directory: string,
  role: CertificateRole,
): string | undefined {
  const { ca } = CERTS_DIR_FILES[role];
  const result = new TrustStore(readText(directory, ca)).verify(
    chain.map(({ raw }) => raw),
    role === 'client' ? 'clientAuth' : 'serverAuth',
  );
  return typeof result === 'string' ? `not verified by ${ca}: ${result}` : undefined;
}

function cellsOf({ file, commonName, hosts, expires, daysLeft, status }: Row): string[] {
  const cells = [file, commonName, hosts, expires, daysLeft, status].map((one) => `${one ?? ''}`);
  return cells.map((text) => (hasUnprintable(text) ? printableJson(text) : text));
}
