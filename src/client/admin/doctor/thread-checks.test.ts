// When `doctor` says that the main thread is the limit.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metrics } from './metrics-text.js';
import { mainThread } from './thread-checks.js';

const NAMES = ['eventloop_active', 'eventloop_idle', 'main_thread_cpu'];
const metricsOf = (seconds) =>
  new Metrics(seconds.map((value, at) => `nodejs_${NAMES[at]}_seconds_total ${value}`).join('\n'));

for (const [name, [earlier, now, expected]] of Object.entries({
  'a saturated thread': [
    [50, 900, 40],
    [59, 901, 46.75],
    /^info 1 Member a \(1\) kept its main thread 90% busy during this check\. .*limits its throughput.* etcdctl top --endpoints http:\/\/a:2379$/,
  ],
  'a starved thread': [
    [50, 900, 40],
    [52, 900, 41],
    /100% busy.*got only 50% of a core.*reads; see docs/,
  ],
  'a platform without CPU times of threads': [[50, 900], [50.5, 900], /limits its throughput/],
  'a thread with idle time': [[50, 900, 40], [58.9, 901.1, 48], /^$/],
  'a busy past': [[900, 1, 900], [900, 2, 900], /^$/],
  'a short interval': [[50, 900, 40], [50.4, 900, 40.4], /^$/],
  'a restart between the samples': [[0.1, 0.5, 0.1], [2, 0.1, 2], /^$/],
  'Go etcd': [[], [], /^$/],
  'no earlier sample': [undefined, [900, 1, 900], /^$/],
})) {
  test(name, () => {
    const member = {
      ...{ id: '1', name: 'a', endpoint: 'http://a:2379' },
      ...{ metrics: metricsOf(now), earlierMetrics: earlier && metricsOf(earlier) },
    };
    const lines = mainThread({ members: [member] }).map(
      ({ severity, member, message, commands = [] }) =>
        `${severity} ${member} ${message} ${commands}`,
    );
    assert.match(lines.join(), expected);
  });
}
