// Where the cluster is: the members that DNS tells of (--discovery-srv), or else --endpoints.
// Source: etcd etcdctl/ctlv3/command/global.go.

import type { SrvRecord } from 'node:dns';
import { findClientRecords } from '../command/client-records.js';
import { ExitCode, Failure } from '../command/failure.js';
import { quote } from '../command/go-text.js';
import type { CommandContext } from './command-context.js';

export async function findEndpoints(call: CommandContext): Promise<readonly string[]> {
  const { flags } = call;
  const found = flags.text('discovery-srv') === '' ? [] : await discover(call);
  return found.length > 0 ? found : flags.list('endpoints').map((endpoint) => endpoint.trim());
}

/** With --certs-dir, omits the plaintext URLs of a member, unless that would omit the member. */
export function usableUrls({ flags }: CommandContext, urls: readonly string[]): readonly string[] {
  const secure = urls.filter((url) => !url.startsWith('http:'));
  return flags.isGiven('certs-dir') && secure.length > 0 ? secure : urls;
}

async function discover(call: CommandContext): Promise<readonly string[]> {
  const { flags } = call;
  const found = await findClientRecords(
    flags.text('discovery-srv'),
    flags.text('discovery-srv-name'),
  );
  if (typeof found === 'string') throw new Failure(ExitCode.error, found);
  const secure = found.secure.map((record) => urlOf('https', record));
  const plain = found.plain.map((record) => urlOf('http', record));
  if (flags.boolean('insecure-discovery')) return [...secure, ...plain];
  for (const endpoint of plain) {
    call.warn(`ignoring discovered insecure endpoint ${quote(endpoint)}`);
  }
  return secure;
}

function urlOf(scheme: 'https' | 'http', { name, port }: SrvRecord): string {
  return `${scheme}://${name}:${port}`;
}
