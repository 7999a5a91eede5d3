// The directory of `etcdutl certs`: ca/, members/NAME/ and clients/NAME/.
//
// Every change is one rename of synced data, so neither a crash nor a running member sees half of
// it. Temporary names start with a dot, and are never listed.

import { randomUUID, X509Certificate } from 'node:crypto';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import type { CertificateRole } from '../../../base/certs-dir.js';
import { decodePem } from '../../../base/pem.js';
import { systemWords } from '../../../base/system-words.js';
import { readCertsDirFile } from '../../../host/node/tls/certs-dir-file.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import type { FlagValues } from '../../command/flag-set.js';

/** The directory of a member or client. */
export interface Holder {
  readonly name: string;
  readonly directory: string;
  readonly roles: readonly CertificateRole[];
}

const ROLES = { members: ['server', 'peer'], clients: ['client'] } as const;

export function rootOf(flags: FlagValues): string {
  if (flags.text('dir') === '') throw badArguments('--dir must not be empty');
  return flags.text('dir');
}

export function holderOf(root: string, group: keyof typeof ROLES, name: string): Holder {
  return { name, directory: join(root, group, name), roles: ROLES[group] };
}

export function holdersIn(root: string): Holder[] {
  return (['members', 'clients'] as const).flatMap((group) =>
    namesIn(join(root, group))
      .map((name) => holderOf(root, group, name))
      .filter(({ directory }) => fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory()),
  );
}

export function namesIn(directory: string): string[] {
  if (!fs.existsSync(directory)) return [];
  const names = attempt(`read ${directory}`, () => fs.readdirSync(directory));
  return names.filter((name) => !name.startsWith('.')).sort();
}

export function readText(directory: string, name: string): string {
  const file = readCertsDirFile(directory, name);
  if (typeof file === 'string') throw new Failure(ExitCode.error, file);
  return file.text;
}

/** Returns at least one. */
export function readCertificates(directory: string, name: string): X509Certificate[] {
  const path = join(directory, name);
  const blocks = decodePem(readText(directory, name)).filter((one) => one.label === 'CERTIFICATE');
  if (blocks.length === 0) throw new Failure(ExitCode.error, `${path} contains no PEM certificate`);
  return blocks.map(({ bytes }) => attempt(`parse ${path}`, () => new X509Certificate(bytes)));
}

/** Fails if the directory exists and is not empty. `files` maps names to contents. */
export function createDirectory(
  directory: string,
  files: ReadonlyMap<string, string | Uint8Array>,
): void {
  publish(directory, (temporary) => {
    fs.mkdirSync(temporary, { recursive: true, mode: 0o700 });
    for (const [name, text] of files)
      write(join(temporary, name), text, name.endsWith('.key') ? 0o600 : 0o644);
    const parent = dirname(directory);
    for (const path of [temporary, dirname(parent)]) syncDirectory(path);
  });
}

/** What root creates in another user's directory must not lock that user out. */
export function inheritOwner(path: string): void {
  const { uid, gid } = fs.statSync(dirname(path));
  if (process.getuid?.() === 0 && fs.statSync(path).uid !== uid)
    attempt(`change the owner of ${path}`, () => fs.lchownSync(path, uid, gid));
}

/** Also creates it. The file is readable by all. */
export function replaceFile(path: string, contents: string | Uint8Array): void {
  const target = fs.existsSync(path) ? fs.realpathSync(path) : path;
  publish(target, (temporary) => write(temporary, contents, 0o644));
}

/** Reports any error of `work` as "cannot `action`". */
export function attempt<Result>(action: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new Failure(ExitCode.error, `cannot ${action}: ${systemWords(code, message)}`);
  }
}

function publish(path: string, prepare: (temporary: string) => void): void {
  const temporary = join(dirname(path), `.${randomUUID()}.part`);
  attempt(`write ${path}`, () => {
    try {
      prepare(temporary);
      fs.renameSync(temporary, path);
      syncDirectory(dirname(path));
    } finally {
      fs.rmSync(temporary, { recursive: true, force: true });
    }
  });
}

function write(path: string, text: string | Uint8Array, mode: number): void {
  fs.writeFileSync(path, text, { flag: 'wx', mode, flush: true });
  // A renewal by root under a strict umask must leave the certificate readable for the member.
  fs.chmodSync(path, mode);
}

function syncDirectory(path: string): void {
  if (process.platform === 'win32') return;
  const descriptor = fs.openSync(path, 'r');
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}
