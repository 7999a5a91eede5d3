// Findings from the members' metrics and from handshakes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { certificates } from './certificate-checks.js';
import { Metrics } from './metrics-text.js';

const DAY = 86_400;
const [a, b] = ['a', 'b'].map((id) => ({
  id,
  name: id,
  status: {},
  endpoint: `http://${id}`,
  peerUrls: [`https://${id}:2380`],
}));
const seen = { member: 'a', source: 'URL', flag: '--peer-cert-file', expiresMs: 99e3 * DAY };
const reporting = (flag, kind, expiry, renewal_due) => {
  const lines = Object.entries({ expiry, renewal_due }).map(
    ([name, days]) =>
      `etcd_server_certificate_${name}_timestamp_seconds{flag="${flag}",kind="${kind}"} ${days * DAY}`,
  );
  return { ...a, metrics: new Metrics(lines.join('\n')) };
};
const revoking = (member, count) => ({
  ...member,
  metrics: new Metrics(`etcd_server_revoked_certificates{flag="client-crl-file"} ${count}`),
});
const listing = (member, seconds, count, error = 0) => ({
  ...member,
  endpoint: `https://${member.id}`,
  peerUrls: [],
  metrics: new Metrics(
    [
      `etcd_server_certificate_expiry_timestamp_seconds{flag="trusted-ca-file",kind="ca"} ${99 * DAY}`,
      `etcd_server_certificate_revocation_list_timestamp_seconds{flag="client-crl-file"} ${seconds}`,
      `etcd_server_revoked_certificates{flag="client-crl-file"} ${count}`,
      `etcd_server_trust_file_error{flag="client-crl-file"} ${error}`,
    ].join('\n'),
  ),
});
const renewed = reporting('cert-file', 'leaf', 2, 1);
const short = { ...seen, expiresMs: 2e3 * DAY };
const wrong = { ...seen, hostError: 'not a' };
const wrongServer = { ...wrong, flag: '--cert-file' };

for (const [name, members, inspected, expected] of [
  [
    'a peer CA',
    [reporting('peer-trusted-ca-file', 'ca', 8, -22)],
    undefined,
    /^warning a A CA certificate of https:..a:2380 expires at 1970-01-09.*renew --ca.*--peer-trusted-ca-file.*\ninfo .*whether revoked.*$/,
  ],
  [
    'an intermediate',
    [reporting('cert-file', 'intermediate', -1, -31)],
    [],
    /^critical a An intermediate certificate of member a expired.*renew".*\ninfo .*whether revoked.*$/,
  ],
  ['a short certificate that gets renewed', [renewed, b], [short], /^ok/],
  ['the same on a Go member', [renewed, b], [{ ...short, member: 'b' }], /^critical b/],
  ['another one at a load balancer', [renewed], [{ ...seen, expiresMs: 1 }], /^critical a/],
  ['a Go member in the console', [renewed, b], undefined, /^info .*certificates of b\./],
  [
    'the own CA',
    [a],
    [{ source: 'ca.crt', kind: 'ca', expiresMs: 1 }],
    /^critical undefined The certificate of ca.crt/,
  ],
  [
    'a missed CRL',
    [revoking(a, 2), revoking(b, 1)],
    [seen],
    /^warning b .*1 revoked.*ca.crl.*\ninfo [^\n]*$/,
  ],
  [
    'a CRL beside a Go member',
    [revoking(a, 2), b],
    [seen],
    /^ok.*\ninfo .*Not checked: whether revoked .* by a.*b\./,
  ],
  ['the same CRL', [listing(a, 5, 2), listing(b, 5, 2)], [], /^ok.*$/],
  [
    'no CRL',
    [listing(a, 0, 0), listing(b, 0, 0)],
    [],
    /\ninfo .*No cert.* client port of a.*b\..*--client-crl-file/,
  ],
  [
    'a CRL on only one member',
    [listing(a, 5, 2), listing(b, 0, 0)],
    [],
    /^warning b .*neither flag/,
  ],
  ['a newer CRL of equal length', [listing(a, 5, 2), listing(b, 6, 2)], [], /^info a .*older.*$/],
  ['a newer and shorter CRL', [listing(a, 5, 2), listing(b, 6, 1)], [], /^warning a .*knows 2.*$/],
  [
    'a newer CRL that lacks entries',
    [listing(a, 5, 2), listing(b, 6, 2, 1)],
    [],
    /^warning b .*wrong.*$/,
  ],
  ['a one-day certificate', [a], [{ ...seen, startsMs: 0, expiresMs: 1e3 * DAY }], /^ok/],
  [
    'the same near its end',
    [a],
    [{ ...seen, startsMs: -4e3 * DAY, expiresMs: 1e3 * DAY }],
    /^critical/,
  ],
  [
    'a wrong file',
    [{ ...a, metrics: new Metrics('etcd_server_trust_file_error{flag="peer-crl-file"} 1') }],
    [seen],
    /^warning a .*peer-ca.crl/,
  ],
  [
    'a directory',
    [a],
    [{ source: 'd/client.crt', flag: '--certs-dir', expiresMs: 1 }],
    /replace d.client.crt:/,
  ],
  ['no TLS', [a], [], /no URL uses TLS/],
  ['a failed handshake', [a], [{ ...seen, expiresMs: undefined }], /cannot read/],
  [
    'a start in the future',
    [a],
    [{ ...seen, startsMs: 1000 }],
    /^critical .*not valid before 1970-01-01T00:00:01Z/,
  ],
  [
    'a peer certificate of another host',
    [b, a],
    [wrong],
    /^critical a Member a .*another host.*--peer-key-file.*on member a\ninfo .*whether revoked.*$/,
  ],
  ['the same on a single member', [a], [wrong], /^ok/],
  [
    'a server certificate of another host',
    [{ ...a, status: undefined }],
    [wrongServer],
    /^critical a/,
  ],
  ['the same without verification', [a, b], [wrongServer], /^ok/],
]) {
  test(`certificates: ${name}`, () => {
    const lines = certificates({ nowMs: 500, members, certificates: inspected }).map(
      (one) => `${one.severity} ${one.member} ${one.message} ${one.fix} ${one.commands}`,
    );
    assert.match(lines.join('\n'), expected);
  });
}
