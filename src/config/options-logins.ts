// The flags for SCRAM, OpenID Connect and the audit log. Go etcd has none of them.

import { extension, optionRows } from './option-row.js';

export const LOGIN_OPTIONS = optionRows([
  extension(
    'auth-scram',
    'bool',
    'false',
    'Accept SASL SCRAM-SHA-256 logins, and store a verifier with each new password.',
  ),
  extension(
    'oidc-issuer',
    'string',
    '',
    'URL of the OpenID Connect provider whose ID tokens are accepted.',
  ),
  extension('oidc-audience', 'string', '', 'Client ID that an ID token must be issued for.'),
  extension(
    'oidc-keys-file',
    'string',
    '',
    "File with the provider's public keys (JWKS or PEM), used instead of discovery.",
  ),
  extension(
    'oidc-token-file',
    'string',
    '',
    "File with a bearer token for the provider's discovery.",
  ),
  extension('oidc-username-claim', 'string', 'sub', 'Claim that names the etcd user.'),
  extension(
    'oidc-username-prefix',
    'string',
    '',
    'Prefix added to the claim to form the user name.',
  ),
  extension(
    'oidc-signing-algs',
    'list',
    'RS256',
    'Comma-separated signature algorithms accepted for ID tokens.',
  ),
  extension('oidc-allow-root', 'bool', 'false', 'Let ID tokens map to users with the root role.'),
  extension(
    'auth-strict-revocation',
    'bool',
    'true',
    'End open calls and reject JWTs when their user, password or permission is removed.',
  ),
  extension('audit-log', 'string', '', 'File that receives one JSON line per client request.'),
  extension(
    'audit-log-max-size',
    'uint',
    '100',
    'Size in MiB at which the audit log is rotated (0 disables rotation).',
  ),
  extension(
    'audit-log-max-backups',
    'uint',
    '10',
    'Number of rotated audit logs to keep (0 keeps all).',
  ),
]);
