// Members on virtual time: determinism, blocked threads, crashes, partitions. What the ports
// promise is in test/contract.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import type { Connection, ConnectionEvents } from '../../host/host.js';
import { faultAt } from './disk-faults.js';
import { SimDrive } from './sim-drive.js';
import { SimHost, type SimHostOptions } from './sim-host.js';
import { SimNetwork } from './sim-network.js';
import { World } from './world.js';

class Lab {
  readonly world: World;
  readonly network: SimNetwork;
  readonly fatal: unknown[] = [];

  constructor(seed: number) {
    this.world = new World(seed);
    this.network = new SimNetwork(this.world);
  }

  host(number: number, options: Partial<SimHostOptions> = {}): SimHost {
    return new SimHost({
      world: this.world,
      number,
      boot: 1,
      drive: new SimDrive(),
      network: (host) => this.network.attach(`m${number}`, host),
      onFatal: (error) => this.fatal.push(error),
      ...options,
    });
  }
}

class Ear implements ConnectionEvents {
  received = '';
  ended = false;
  closed = '';
  drains = 0;
  onData(bytes: Uint8Array): void {
    this.received += latin1(bytes);
  }
  onEnd(): void {
    this.ended = true;
  }
  onDrain(): void {
    this.drains++;
  }
  onClose(error: { code: string } | undefined): void {
    this.closed = error === undefined ? 'clean' : error.code;
  }
}

/** A connection from `a` to `b`, both ends listened to. */
function connected(lab: Lab, a: SimHost, b: SimHost) {
  const [client, server] = [new Ear(), new Ear()];
  const ends: { client?: Connection; server?: Connection } = {};
  const address = { kind: 'tcp', host: `m${b.number}`, port: 2380 } as const;
  b.network.listen(
    address,
    (made) => {
      ends.server = made;
      made.start(server);
    },
    (error) => assert.equal(error, undefined),
  );
  a.network.connect(address, { timeoutMs: 1000 }, (error, made) => {
    assert.equal(error, undefined);
    ends.client = made as Connection;
    made?.start(client);
  });
  assert.ok(lab.world.runUntil(() => Boolean(ends.client && ends.server), 2_000_000));
  return {
    client,
    server,
    toServer: ends.client as Connection,
    toClient: ends.server as Connection,
  };
}

/** Two members that write, sync, talk and use chance for a while. */
function busyWorld(seed: number): string {
  const lab = new Lab(seed);
  const hosts = [lab.host(1), lab.host(2)] as const;
  const { toServer, toClient } = connected(lab, ...hosts);
  for (const [i, host] of hosts.entries()) {
    host.disk.makeDirectory('/d');
    const file = host.disk.open('/d/f', { mode: 'create', dsync: true });
    let at = 0;
    const tick = () => {
      const bytes = new Uint8Array(host.random.between(1, 3000));
      host.random.fill(bytes);
      file.writeAt(bytes, at, () =>
        host.timers.endOfTurn(() => (i === 0 ? toServer : toClient).write([bytes])),
      );
      at += bytes.length;
      host.timers.after(host.random.below(20), tick);
    };
    tick();
    host.jobs.start('low', (pastBudget) => {
      while (!pastBudget());
      return host.clock.monotonicUs() < 500_000 ? 'again' : 'done';
    });
  }
  lab.world.run(1_000_000);
  assert.deepEqual(lab.fatal, []);
  assert.ok(lab.world.eventCount > 300);
  return `${lab.world.trace.digest()} ${lab.world.eventCount} ${hosts[0].random.u32()}`;
}

test('one seed, one trace; another seed, another trace', () => {
  const traces = [1, 2, 3, 4, 5].map(busyWorld);
  assert.equal(new Set(traces).size, 5);
  assert.deepEqual([1, 2, 3, 4, 5].map(busyWorld), traces);
});

test('the trace notices one byte', () => {
  const digests = [0, 1].map((byte) => {
    const lab = new Lab(1);
    const host = lab.host(1);
    host.disk.makeDirectory('/d');
    host.disk.open('/d/f', { mode: 'create' }).writeNow(Uint8Array.of(7, byte, 7), 0);
    return lab.world.trace.digest();
  });
  assert.notEqual(digests[0], digests[1]);
});

test('a blocked member handles its events later, in order', () => {
  const lab = new Lab(1);
  const host = lab.host(1);
  const seen: [number, number][] = [];
  const note = (event: number) => seen.push([event, lab.world.nowUs]);
  host.schedule(0, 10, () => {
    host.bill(5000);
    note(0);
  });
  for (let i = 1; i <= 3; i++) host.schedule(0, 20 * i, () => note(i));
  host.schedule(0, 2000, () => {
    note(4);
    host.bill(1000);
  });
  host.schedule(0, 5015, () => note(5));
  lab.world.run(20_000);
  const expected = [
    [0, 10],
    [1, 5010],
    [2, 5010],
    [3, 5010],
    [4, 5010],
    [5, 6010],
  ];
  assert.deepEqual(seen, expected);
});

test('reading a page takes the time of the member', () => {
  const lab = new Lab(1);
  const host = lab.host(1);
  host.disk.makeDirectory('/d');
  const file = host.disk.open('/d/f', { mode: 'create' });
  const beforeUs = host.clock.monotonicUs();
  for (let i = 0; i < 1000; i++) file.readAt(new Uint8Array(4096), 0);
  assert.ok(host.clock.monotonicUs() - beforeUs > 2000);
});

test('nothing of a dead member runs any more', () => {
  const lab = new Lab(1);
  const host = lab.host(1);
  const alive: string[] = [];
  const never = () => alive.push('ran');
  host.disk.makeDirectory('/d');
  const file = host.disk.open('/d/f', { mode: 'create' });
  file.writeAt(new Uint8Array(10), 0, never);
  host.timers.after(1, never);
  host.timers.endOfTurn(never);
  host.jobs.start('high', () => (never(), 'done'));
  host.network.resolve('address', 'localhost', never);
  host.crash();
  lab.world.run(100_000_000);
  assert.deepEqual(alive, []);
  assert.ok(!host.isAlive);
});

test('a death at a disk operation unwinds the member and is no failure', () => {
  const lab = new Lab(1);
  let crashes = 0;
  const host = lab.host(1, {
    diskFaults: faultAt(1, { kind: 'crash', when: 'torn' }, ['write']),
    onCrash: () => crashes++,
  });
  let wentOn = false;
  host.schedule(0, 1, () => {
    host.disk.makeDirectory('/d');
    host.disk.open('/d/f', { mode: 'create' }).writeNow(new Uint8Array(5000), 0);
    wentOn = true;
  });
  lab.world.run(1000);
  assert.deepEqual([crashes, wentOn, lab.fatal], [1, false, []]);
});

test('an exception stops the member and is reported', () => {
  const lab = new Lab(1);
  const host = lab.host(1);
  const bug = new Error('bug');
  host.timers.after(1, () => {
    throw bug;
  });
  host.timers.after(100, () => assert.fail('stopped'));
  lab.world.run(1_000_000);
  assert.deepEqual(lab.fatal, [bug]);
});

test('a partition holds bytes back, healing delivers them in order', () => {
  const lab = new Lab(1);
  const { server, client, toServer, toClient } = connected(lab, lab.host(1), lab.host(2));
  lab.network.partition([['m1'], ['m2']]);
  for (let i = 0; i < 20; i++) toServer.write([fromLatin1(`${i},`)]);
  toClient.write([fromLatin1('back')]);
  lab.world.run(5_000_000);
  assert.deepEqual([server.received, client.received], ['', '']);
  lab.network.mend('m1', 'm2');
  lab.world.run(5_000_000);
  assert.equal(server.received, Array.from({ length: 20 }, (_, i) => `${i},`).join(''));
  assert.equal(client.received, '', 'the other direction is still cut');
  lab.network.heal();
  lab.world.run(5_000_000);
  assert.equal(client.received, 'back');
});

test('connecting through a partition times out, to a dead host it is refused', () => {
  const lab = new Lab(1);
  const [a, b] = [lab.host(1), lab.host(2)];
  const address = { kind: 'tcp', host: 'm2', port: 2380 } as const;
  const codes: string[] = [];
  const attempt = () => {
    a.network.connect(address, { timeoutMs: 500 }, (error) => codes.push(error?.code ?? 'made'));
    lab.world.run(1_000_000);
  };
  lab.network.partition([['m1'], ['m2']]);
  attempt();
  lab.network.heal();
  attempt();
  b.network.listen(
    address,
    () => undefined,
    () => undefined,
  );
  attempt();
  b.crash();
  attempt();
  assert.deepEqual(codes, ['ETIMEDOUT', 'ECONNREFUSED', 'made', 'ECONNREFUSED']);
});

test('a crashed host is noticed by the other side, and its name can be taken again', () => {
  for (let seed = 0; seed < 10; seed++) {
    const lab = new Lab(seed);
    const b = lab.host(2);
    const { client, toServer } = connected(lab, lab.host(1), b);
    b.crash();
    toServer.write([fromLatin1('lost')]);
    assert.ok(lab.world.runUntil(() => client.closed !== '', 20_000_000));
    assert.equal(client.closed, 'ECONNRESET');
    connected(lab, lab.host(3), lab.host(2, { boot: 2 }));
  }
});

test('a reset waits behind a cut link', () => {
  const lab = new Lab(1);
  const { server, client, toServer } = connected(lab, lab.host(1), lab.host(2));
  lab.network.cut('m1', 'm2');
  toServer.write([fromLatin1('dropped')]);
  toServer.reset();
  lab.world.run(1_000_000);
  assert.deepEqual([client.closed, server.closed], ['clean', '']);
  lab.network.mend('m1', 'm2');
  lab.world.run(1_000_000);
  assert.deepEqual([server.closed, server.received], ['ECONNRESET', '']);
});

test('bytes are only valid during the call', () => {
  const lab = new Lab(1);
  const { server, toServer } = connected(lab, lab.host(1), lab.host(2));
  const kept: Uint8Array[] = [];
  server.onData = (bytes) => kept.push(bytes);
  toServer.write([fromLatin1('hello')]);
  lab.world.run(1_000_000);
  assert.ok(kept.length > 0 && kept.every((bytes) => bytes.every((byte) => byte === 0xdb)));
});
