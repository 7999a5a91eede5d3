// The flags for SCRAM, OpenID Connect and the audit log. Go etcd has none of them.

import type { OptionRow, OptionType } from './option-row.js';

function row(name: string, type: OptionType, standard: string, help: string): OptionRow {
  return { name, type, standard, served: true, isExtension: true, help };
}

export const LOGIN_OPTIONS: readonly OptionRow[] = [
  row(
    'auth-scram',
    'bool',
    'false',
    'Accept SASL SCRAM-SHA-256 logins, and store a verifier with each new password.',
  ),
  row(
    'oidc-issuer',
    'string',
    '',
    'URL of the OpenID Connect provider whose ID tokens are accepted.',
  ),
  row('oidc-audience', 'string', '', 'Client ID that an ID token must be issued for.'),
  row(
    'oidc-keys-file',
    'string',
    '',
    "File with the provider's public keys (JWKS or PEM), used instead of discovery.",
  ),
  row('oidc-token-file', 'string', '', "File with a bearer token for the provider's discovery."),
  row('oidc-username-claim', 'string', 'sub', 'Claim that names the etcd user.'),
  row('oidc-username-prefix', 'string', '', 'Prefix added to the claim to form the user name.'),
  row(
    'oidc-signing-algs',
    'list',
    'RS256',
    'Comma-separated signature algorithms accepted for ID tokens.',
  ),
  row('oidc-allow-root', 'bool', 'false', 'Let ID tokens map to users with the root role.'),
  row('audit-log', 'string', '', 'File that receives one JSON line per client request.'),
  row(
    'audit-log-max-size',
    'uint',
    '100',
    'Size in MiB at which the audit log is rotated (0 disables rotation).',
  ),
  row('audit-log-max-backups', 'uint', '10', 'Number of rotated audit logs to keep (0 keeps all).'),
];
