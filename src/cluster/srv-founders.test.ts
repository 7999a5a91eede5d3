// Founders as DNS knows them, with a table for DNS.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../base/log.js';
import { MemoryNetwork } from '../../test/doubles/memory-network.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { initialClusterText } from './initial-cluster.js';
import { foundersFromSrv, type SrvQuestion } from './srv-founders.js';

const QUESTION: SrvQuestion = {
  domain: 'ex.test',
  serviceName: '',
  name: 'n1',
  advertisePeerUrls: ['http://10.0.0.1:2380'],
};

class Dns {
  readonly time = new VirtualTime();
  readonly network = new MemoryNetwork(this.time);

  constructor(records: Readonly<Record<string, readonly string[]>>) {
    for (const [name, answers] of Object.entries(records)) {
      this.network.setName(name.startsWith('_') ? 'srv' : 'address', name, answers);
    }
  }

  ask(question: Partial<SrvQuestion> = {}, waitMs = 100): string | undefined {
    let result: string | undefined;
    const ports = { timers: this.time, network: this.network, log: silentLogger };
    foundersFromSrv(ports, { ...QUESTION, ...question }, (cluster) => {
      result = typeof cluster === 'string' ? cluster : initialClusterText(cluster);
    });
    this.time.advance(waitMs);
    return result;
  }
}

test('records of both services are the founders; ours is where we are', () => {
  const dns = new Dns({
    '_etcd-server-ssl._tcp.ex.test': ['m3.ex.test.:2380'],
    '_etcd-server._tcp.ex.test': ['m2.ex.test:2380', 'm1.ex.test:2380'],
    '_etcd-server-blue._tcp.ex.test': ['m1.ex.test:2380'],
    'm1.ex.test': ['10.0.0.1'],
    'm2.ex.test': ['10.0.0.2'],
    'm3.ex.test': ['10.0.0.3'],
  });
  assert.equal(
    dns.ask(),
    '0=https://m3.ex.test:2380,1=http://m2.ex.test:2380,n1=http://m1.ex.test:2380',
  );
  assert.equal(dns.ask({ serviceName: 'blue' }), 'n1=http://m1.ex.test:2380');
  assert.equal(
    dns.ask({ advertisePeerUrls: ['http://10.0.0.9:2380'] }, 31_000),
    'cannot find local etcd member "n1" in SRV records',
  );
});

test('no records, or only one with another scheme than ours', () => {
  const ssl = 'error querying DNS SRV records for _etcd-server-ssl';
  const plain = 'error querying DNS SRV records for _etcd-server';
  const missing = (kind: string): string => `lookup _${kind}._tcp.ex.test: no such host`;
  assert.equal(
    new Dns({}).ask({}, 31_000),
    `${ssl} ${missing('etcd-server-ssl')}\n${plain} ${missing('etcd-server')}`,
  );
  const other = new Dns({ '_etcd-server-ssl._tcp.ex.test': ['10.0.0.1:2380'] });
  assert.equal(
    other.ask(),
    `${ssl} bootstrap at https://10.0.0.1:2380 from DNS for etcd-server-ssl has scheme mismatch ` +
      `with expected peer http://10.0.0.1:2380\n${plain} ${missing('etcd-server')}`,
  );
});

test('a name without an address is waited for, then left out', () => {
  const records = { '_etcd-server._tcp.ex.test': ['10.0.0.1:2380', 'm2.ex.test:2380'] };
  const late = new Dns(records);
  late.time.after(5000, () => late.network.setName('address', 'm2.ex.test', ['10.0.0.2']));
  assert.equal(late.ask({}, 4000), undefined);
  assert.equal(late.ask({}, 4000), '0=http://m2.ex.test:2380,n1=http://10.0.0.1:2380');
  const never = new Dns(records);
  assert.equal(never.ask({}, 31_000), 'n1=http://10.0.0.1:2380');
});

test('records are awaited for 30 s, also while they list only other members', () => {
  const name = '_etcd-server._tcp.ex.test';
  for (const records of [{}, { [name]: ['10.0.0.2:2380'] }]) {
    assert.equal(new Dns(records).ask({}, 29_000), undefined);
    const late = new Dns(records);
    late.time.after(28_000, () =>
      late.network.setName('srv', name, ['10.0.0.2:2380', '10.0.0.1:2380']),
    );
    assert.equal(late.ask({}, 30_000), '0=http://10.0.0.2:2380,n1=http://10.0.0.1:2380');
  }
});

test('a canceled search stops retrying', (t) => {
  const { time, network } = new Dns({});
  const ports = { timers: time, network, log: silentLogger };
  const search = foundersFromSrv(ports, QUESTION, assert.fail);
  time.advance(1500);
  search.cancel();
  const resolve = t.mock.method(network, 'resolve');
  time.advance(60_000);
  assert.equal(resolve.mock.callCount(), 0);
});
