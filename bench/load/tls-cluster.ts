// Three members with mutual TLS for clients and peers, as they run in production.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '../../src/client/client.js';
import { Authority } from '../../test/harness/authority.js';
import { foundersIn } from '../../test/harness/cluster-processes.js';
import { freePort, type MemberProcess } from '../../test/harness/member-process.js';
import type { ServerKind } from './server-process.js';

export interface TlsCluster {
  readonly members: readonly MemberProcess[];
  /** One for each member. */
  readonly clients: readonly Client[];
  /** For etcd's benchmark tool and etcdctl. The first has the endpoints. */
  readonly toolFlags: readonly string[];
  readonly urls: readonly string[];
  /** The paths of a client's TLS files. */
  readonly files: Readonly<Record<'ca' | 'cert' | 'key', string>>;
  stop(): Promise<void>;
}

/** By default HTTP has a port of its own. On a shared TLS port, Go etcd uses a slower gRPC server. */
export async function startTlsCluster(
  kind: ServerKind,
  folder: string,
  sharesPort = false,
): Promise<TlsCluster> {
  const authority = new Authority(join(folder, 'tls'));
  const { cert, key } = authority.issue('all', {
    subject: '/CN=bench',
    extensions: ['subjectAltName=IP:127.0.0.1'],
  });
  const tlsFlags = [
    `cert-file=${cert}`,
    `key-file=${key}`,
    `trusted-ca-file=${authority.cert}`,
    'client-cert-auth',
  ];
  const { members } = await foundersIn(folder, {
    binaries: Array(3).fill(kind.command[0]),
    leadingArgs: kind.command.slice(1),
    peerScheme: 'https',
    flags: [
      '--log-level=error',
      ...(kind.flags ?? []),
      '--quota-backend-bytes=8000000000',
      ...tlsFlags.flatMap((flag) => [`--${flag}`, `--peer-${flag}`]),
    ],
  });
  for (const { lastingFlags } of sharesPort ? [] : members)
    lastingFlags.push(`--listen-client-http-urls=https://127.0.0.1:${await freePort()}`);
  const [caPem, certificatePem, keyPem] = [authority.cert, cert, key].map((path) =>
    readFileSync(path, 'utf8'),
  );
  const urls = members.map(({ clientPort }) => `https://127.0.0.1:${clientPort}`);
  const clients = urls.map((url, at) => {
    members[at].lastingFlags.push(`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`);
    members[at].spawn();
    const tls = { caPem, certificatePem, keyPem };
    return new Client({ endpoints: url, tls, timeoutMs: 60_000 });
  });
  const kill = (): void => {
    for (const member of members) void member.kill9();
  };
  process.prependListener('exit', kill);
  for (const client of clients) await client.kv.get('a');
  return {
    members,
    clients,
    urls,
    files: { ca: authority.cert, cert, key },
    toolFlags: [
      `--endpoints=${urls}`,
      `--cacert=${authority.cert}`,
      `--cert=${cert}`,
      `--key=${key}`,
    ],
    async stop(): Promise<void> {
      process.off('exit', kill);
      for (const client of clients) client.close();
      // Node writes its profiles when it exits by itself.
      await Promise.all(members.map((one) => (kind.isProfiled ? one.stop() : one.kill9())));
    },
  };
}
