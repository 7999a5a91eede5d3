// Reads one file of a --certs-dir, and explains the usual mistake: a directory of the wrong kind.
//
// It follows symbolic links and checks no permissions, because a Kubernetes secret mount consists
// of links to files that are readable by all.

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CERTS_DIR_FILES } from '../../../base/certs-dir.js';
import { TLS_FILE_BYTES_MAX } from '../../../base/limits.js';
import { systemWords } from '../../../base/system-words.js';

export interface CertsDirFile {
  readonly path: string;
  readonly text: string;
}

/** A string is the error. */
export function readCertsDirFile(directory: string, name: string): CertsDirFile | string {
  const path = certsDirPath(directory, name);
  try {
    const stat = statSync(path);
    if (!stat.isFile()) return `read ${path}: not a regular file`;
    if (stat.size > TLS_FILE_BYTES_MAX) return `read ${path}: file too large`;
    return { path, text: readFileSync(path, 'latin1') };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const hint = code === 'ENOENT' ? hintFor(directory, name) : '';
    return `open ${path}: ${systemWords(code, message)}${hint}`;
  }
}

export function certsDirPath(directory: string, name: string): string {
  return join(directory, name);
}

function hintFor(directory: string, missing: string): string {
  const { client, server, peer } = CERTS_DIR_FILES;
  const has = (name: string): boolean => existsSync(join(directory, name));
  if (has('ca') && has('clients'))
    return `; use a directory in ${join(directory, 'members')} or ${join(directory, 'clients')}`;
  if (missing === client.cert && has(server.cert))
    return '; this is the directory of a member, and "etcdutl certs add-client" creates one for a client';
  if (missing === server.cert && has(client.cert))
    return '; this is the directory of a client, and "etcdutl certs add-member" creates one for a member';
  if (!has('.')) return '';
  const names = (...roles: object[]): string => roles.flatMap(Object.values).join(', ');
  return `; a member's directory needs ${names(server, peer)}, and a client's ${names(client)}; files with other names need their own options, such as --cert-file or --cert`;
}
