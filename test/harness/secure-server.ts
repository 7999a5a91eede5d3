// A built server that speaks TLS beside plain traffic on one port, with certificates in files that
// a test may replace.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { caPem, serverKeyPem, serverPem } from './certificates.js';
import { temporaryFolder } from './folders.js';
import { newMember } from './built-server.js';
import type { MemberProcess } from './member-process.js';

export interface SecureServer {
  readonly member: MemberProcess;
  readonly url: string;
  /** Where its files lie: `server.pem`, `server.key`, `ca.pem`. */
  readonly folder: string;
}

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}

/** Serving; killed with the test. `flags` are told where the files lie. */
export async function startSecurely(
  t: TestContext,
  flags: (folder: string) => readonly string[] = () => [],
): Promise<SecureServer> {
  const place = temporaryFolder(t, 'tls');
  const folder = join(place, 'certificates');
  writeFiles(folder, { 'server.pem': serverPem, 'server.key': serverKeyPem, 'ca.pem': caPem });
  const member = newMember(t, { dataDir: join(place, 'data') });
  await member.choosePorts();
  const url = member.clientUrl.replace('http', 'https');
  await member.start([
    `--listen-client-urls=${member.clientUrl},${url}`,
    `--cert-file=${folder}/server.pem`,
    `--key-file=${folder}/server.key`,
    ...flags(folder),
  ]);
  return { member, url, folder };
}
