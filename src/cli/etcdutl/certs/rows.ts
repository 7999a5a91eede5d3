// The help and flags of `etcdutl certs`.

import type { CommandRow } from '../../command/command-row.js';
import type { CallParts } from '../../command/execution.js';
import { flag } from '../../command/flag-row.js';
import type { Outputs } from '../../command/output.js';
import { CA_DAYS_DEFAULT, DAYS_DEFAULT } from './validity.js';

const DIR = flag('dir', 'string', 'Directory of the CAs and their certificates', {
  standard: 'pki',
});
const DAYS = flag('days', 'uint', 'Validity of member and client certificates', {
  standard: String(DAYS_DEFAULT),
});
const CA_DAYS = flag('ca-days', 'uint', 'Validity of the CAs', {
  standard: String(CA_DAYS_DEFAULT),
});

export const CERTS: CommandRow<CallParts & Outputs> = {
  name: 'certs',
  isExtension: true,
  summary: 'Creates, lists, renews and revokes the certificates for --certs-dir',
  commands: [
    {
      name: 'init',
      operands: '[<name>=<host>[,<host>...]...]',
      summary: 'Creates the CAs, and certificates for the given members and the user root',
      examples: '  etcdutl certs init m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3',
      flags: [DIR, DAYS, CA_DAYS],
      load: async () => (await import('./creation.js')).init,
    },
    {
      name: 'add-member',
      operands: '<name>=<host>[,<host>...]...',
      summary: 'Creates the certificates of a member',
      examples: '  etcdutl certs add-member m4=10.0.0.4,m4.example.com',
      flags: [DIR, DAYS],
      load: async () => (await import('./creation.js')).addMember,
    },
    {
      name: 'add-client',
      operands: '<user>...',
      summary: 'Creates a client certificate that identifies a user',
      examples: '  etcdutl certs add-client alice',
      flags: [
        DIR,
        DAYS,
        flag('no-user', 'bool', 'Identify no user: for metrics, or to log in with a password'),
      ],
      load: async () => (await import('./creation.js')).addClient,
    },
    {
      name: 'list',
      operandCount: 0,
      summary: 'Lists certificates and their expiry, and fails if one is invalid',
      examples: '  etcdutl certs list --dir /etc/etcd/certs --min-days 30',
      flags: [DIR, flag('min-days', 'uint', 'Also fail if one expires within this many days')],
      load: async () => (await import('./listing.js')).list,
    },
    {
      name: 'renew',
      operands: '[<name>...]',
      summary: 'Extends all certificates, or those of the named members and clients',
      examples: '  etcdutl certs renew',
      flags: [
        DIR,
        flag(
          'days',
          'uint',
          'Validity of member and client certificates; by default, each keeps its own',
        ),
        flag('ca', 'bool', 'Also extend the CAs'),
        flag('ca-days', 'uint', 'Validity of the CAs; by default, each keeps its own'),
      ],
      load: async () => (await import('./renewal.js')).renew,
    },
    {
      name: 'revoke',
      operands: '<name>...',
      summary: 'Revokes every certificate that was issued to the named members and clients',
      examples: '  etcdutl certs revoke alice',
      flags: [DIR],
      load: async () => (await import('./revocation.js')).revoke,
    },
  ],
};
