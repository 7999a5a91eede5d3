// etcd-ts and Go reach the same verdict on generated certificate graphs. For other or more graphs:
//
//   SEED=7 GRAPHS=10000 npm test -- test/interop/etcd/certificate-graphs.test.ts

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nativeReads, TLS_LEAKED_BYTES_MAX } from '../../../src/host/node/tls/tls-intermediates.js';
import { TrustStore } from '../../../src/host/node/x509/trust-store.js';
import { keyPemOf, pemOf } from '../../doubles/certificate-builder.js';
import { Handshakes } from '../../doubles/tls-handshakes.js';
import { generateGraph } from './certificate-graphs.js';
import { askProgram, findInteropProgram, skipWithout } from '../../harness/oracles.js';
import { countFrom, SEED } from '../../harness/run-settings.js';

const GRAPHS = countFrom('GRAPHS', 400, { deep: 900 });
/** A handshake costs far more than a validation. */
const HANDSHAKE_ONE_IN = 3;
const program = findInteropProgram('x509check');

test(`certificate graphs (SEED=${SEED})`, { skip: skipWithout(program) }, async (t) => {
  const graphs = Array.from({ length: GRAPHS }, (_, i) => ({
    ...generateGraph(`${SEED} ${i}`),
    usage: i % 2 === 0 ? ('clientAuth' as const) : ('serverAuth' as const),
  }));
  const base64 = (ders: readonly Uint8Array[]) =>
    ders.map((d) => Buffer.from(d).toString('base64'));
  const requests = graphs.map(({ trusted, presented, usage }) =>
    JSON.stringify({ trusted: base64(trusted), presented: base64(presented), usage }),
  );
  const verdicts = askProgram(program ?? '', requests);
  const valid = verdicts.filter((verdict) => verdict === 'ok').length;
  t.diagnostic(`Go accepts ${valid} of ${GRAPHS} graphs`);
  assert.ok(valid > GRAPHS / 4 && valid < (GRAPHS * 3) / 4);

  const handshakes = new Handshakes();
  t.after(() => handshakes.close());
  const differences: string[] = [];
  for (const [i, { features, trusted, presented, leaf, usage }] of graphs.entries()) {
    const compare = (how: string, outcome: unknown): void => {
      const verdict = typeof outcome === 'string' ? outcome : 'ok';
      if ((verdict === 'ok') === (verdicts[i] === 'ok')) return;
      differences.push(`graph ${i} (${features}), ${how}: ${verdict}; Go: ${verdicts[i]}`);
    };
    const caPem = pemOf(trusted);
    compare('validation', new TrustStore(caPem).verify(presented, usage));
    if (i % HANDSHAKE_ONE_IN !== 0 || trusted.length === 0) continue;
    const maxVersion = i % 5 < 2 ? ('TLSv1.2' as const) : ('TLSv1.3' as const);
    const attempt = { caPem, peer: { cert: pemOf(presented), key: keyPemOf(leaf), maxVersion } };
    for (const leakedBytes of [0, TLS_LEAKED_BYTES_MAX]) {
      nativeReads.leakedBytes = leakedBytes;
      const outcome = await handshakes[usage === 'clientAuth' ? 'accept' : 'dial'](attempt);
      compare(
        `${usage} in a ${leakedBytes ? 'recorded' : 'native'} ${maxVersion} handshake`,
        outcome,
      );
    }
  }
  assert.deepEqual(differences, []);
});
