// Values as people read them: what kube-apiserver stores, JSON with numbers that JavaScript would
// round, and bytes of any kind.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { inOrder } from './bytes.js';
import { valueTexts } from './value-text.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

test('a displayed value keeps its white space, and shows every hidden character', () => {
  assert.equal(inOrder('é\t\u202e\u200b\x9b\r\n'), 'é\t\\u{202e}\\u{200b}\\x9b\r\n');
});

test('an object of Kubernetes is YAML, and names its field managers', () => {
  const lines = readFileSync('test/harness/browser/kubernetes.jsonl', 'utf8').trimEnd().split('\n');
  const written = lines.map((line) => JSON.parse(line) as { key: string; value?: string });
  const last = (key: string): Uint8Array =>
    Buffer.from(written.findLast((one) => one.key === key)?.value ?? '', 'base64');
  const deployment = valueTexts(last('/registry/deployments/shop/web'));
  assert.deepEqual(deployment.formats, ['yaml', 'hex']);
  assert.ok(deployment.managers.includes('kubectl-edit'));
  const yaml = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  uid: 6f0c1d2e-0000-4000-8000-000000000001
  generation: 3
  creationTimestamp: "2026-12-23T02:41:00Z"
  labels:
    app: web
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
      - name: web
        image: registry.example/shop/web:1.24.0
        resources: {}
  strategy: {}
status:
  observedGeneration: 1
  replicas: 2
  readyReplicas: 2
  availableReplicas: 2`;
  assert.equal(deployment.textAs('yaml'), yaml);
  // Nothing of any kind is left without a name.
  for (const { key, value } of written) {
    const text = valueTexts(Buffer.from(value ?? '', 'base64')).textAs('yaml');
    assert.ok(value === undefined || /^kind: \w+$/m.test(text), key);
    assert.doesNotMatch(text, /^\s*"?\d+"?:/m, key);
  }
  assert.match(valueTexts(last('/registry/secrets/shop/web-tls')).textAs('yaml'), /tls.key: MII/);
});

test('JSON keeps every digit, the order and doubles of its names', () => {
  const text = '{"b":12345678901234567890,"a":[],"a":[1.50,{"c":"{\\"[,"}],"d":{}}';
  const { formats, textAs } = valueTexts(bytes(text));
  assert.deepEqual(formats, ['json', 'text', 'hex']);
  const lines = `{
  "b": 12345678901234567890,
  "a": [],
  "a": [
    1.50,
    {
      "c": "{\\"[,"
    }
  ],
  "d": {}
}`;
  assert.equal(textAs('json'), lines);
  assert.equal(textAs('text'), text);
});

test('what is no text is bytes', () => {
  for (const value of ['\0', 'a\x1b[2J', Buffer.from([0xff, 0xfe]), Buffer.from('k8s\0\x0a\x05')]) {
    const { formats } = valueTexts(typeof value === 'string' ? bytes(value) : value);
    assert.deepEqual(formats, ['hex']);
  }
  const hex = valueTexts(Buffer.from('0123456789abcdef\n')).textAs('hex');
  const rows = [
    '00000000  30 31 32 33 34 35 36 37  38 39 61 62 63 64 65 66  0123456789abcdef',
    `00000010  0a${' '.repeat(48)}.`,
  ];
  assert.deepEqual(hex.split('\n'), rows);
  assert.deepEqual(valueTexts(bytes('limits:\n  - 1\n')).formats, ['text', 'hex']);
});

test('indented JSON does not grow with the square of its depth', () => {
  const text = '['.repeat(5000) + ']'.repeat(5000);
  assert.ok(valueTexts(bytes(text)).textAs('json').length < 100 * text.length);
});
