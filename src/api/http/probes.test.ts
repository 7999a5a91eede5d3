// The order of the readiness checks. Their responses are compared with Go etcd's in test/interop.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { latin1 } from '../../base/bytes.js';
import { silentLogger } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { HttpRoutes } from '../../rpc/http/http-routes.js';
import { Probes } from './probes.js';

test('a member that becomes a learner while it catches up is not ready', () => {
  let isLearner = false;
  const reads = [];
  const server = {
    log: silentLogger,
    availability: {},
    admission: { isCutOff: () => false, obstacles: () => [] },
    metrics: { registry: new Registry() },
    read: (done) => reads.push(done),
    state: {
      alarms: { isRaised: () => false },
      store: { range: (_request, done) => done({ kind: 'range' }) },
      membership: { isLocalLearner: () => isLearner },
    },
  };
  const routes = new HttpRoutes();
  new Probes({ server, isStopping: () => false }).addTo(routes);
  let response = '';
  routes.answer({
    method: 'GET',
    path: '/readyz',
    encodedPath: '/readyz',
    query: '',
    header: () => undefined,
    respond: (status, _headers, body) => {
      response = `${status} ${latin1(body)}`;
    },
  });
  isLearner = true;
  reads[0](undefined);
  assert.match(response, /^503 .*\[\+\]linearizable_read ok\n\[-\]non_learner failed/s);
});
