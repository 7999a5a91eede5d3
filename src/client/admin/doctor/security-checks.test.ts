// When `doctor` advises authentication.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { security } from './security-checks.js';

/** Like kubeadm, a member listens on loopback and on its own address, and has no users. */
function findingsOf(...modes) {
  const members = modes.map((tls, i) => ({
    member: { id: `${i}`, name: `m${i}` },
    isReported: true,
    listeners: [
      { kind: 'client', isExposed: false, tls },
      { kind: 'client', isExposed: true, tls },
      { kind: 'peer', isExposed: true, tls: 'mutual' },
    ],
  }));
  return security({ members, isAuthEnabled: false }, true)
    .map(({ severity, message, fix = '' }) => `${severity} ${message} ${fix}`)
    .join('\n');
}

test('a stock kubeadm cluster passes', () => {
  assert.match(findingsOf('mutual', 'mutual', 'mutual'), /^ok [^\n]*$/);
});

test('a port that may require a certificate gets no advice', () => {
  assert.match(findingsOf('unknown'), /^warning Not checked: whether the client port of m0 .*\. $/);
});

test('a port that admits any client is named, and the advice excepts Kubernetes', () => {
  assert.match(
    findingsOf('mutual', 'server'),
    /^warning Authentication is disabled.* connect to m1 has.*except under Kubernetes.*auth setup/,
  );
});

test('with authentication, a peer port without certificates is a warning unless it is local', () => {
  for (const [tls, isExposed, isAuthEnabled, expected] of [
    ['none', true, true, /^warning The peer port of m .* although authentication is enabled\.$/],
    ['ignored', true, true, /^warning The peer port.*,info The peer TLS flags/],
    ['server', true, true, /^warning The peer port of m requires no certificate/],
    ['none', false, true, /^info .*any local process .* although authentication is enabled\.$/],
    ['mutual', true, true, /^ok/],
    ['unknown', true, true, /^info Not checked/],
    ['none', true, false, /^info .* all data\.$/],
    ['none', false, false, /^ok/],
  ]) {
    const listeners = [{ kind: 'peer', isExposed, tls }];
    const members = [{ member: { id: '1', name: 'm' }, isReported: true, listeners }];
    const findings = security({ members, isAuthEnabled }, false);
    assert.match(
      findings.map(({ severity, message }) => `${severity} ${message}`).join(),
      expected,
    );
  }
});
