// The real host as a whole: its ports work together, and closing it leaves nothing behind.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { createNodeHost } from './node-host.js';

const HOST_MODULE = new URL('./node-host.js', import.meta.url).href;

/** Runs a program that has a host; returns what it printed. */
function run(program: string): { printed: string; status: number | null } {
  const source = `import { createNodeHost } from '${HOST_MODULE}';\n${program}`;
  const args = ['--input-type=module', '-e', source];
  const child = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 120_000 });
  assert.equal(child.stderr, '');
  return { printed: child.stdout, status: child.status };
}

test('a closed host lets the process end, and is silent', () => {
  const { printed, status } = run(`
    const host = createNodeHost({ onFatal: (error) => console.log('fatal', error) });
    host.timers.after(1_000_000, () => console.log('timer'));
    host.timers.after(0, () => console.log('soon'));
    host.timers.endOfTurn(() => console.log('turn'));
    host.jobs.start('high', () => 'again');
    const address = { kind: 'tcp', host: '127.0.0.1', port: 0 };
    host.network.listen(address, () => {}, () => console.log('listening'));
    host.close();
    host.timers.after(1_000_000, () => console.log('late'));
    console.log('closed');
  `);
  assert.deepEqual({ printed, status }, { printed: 'closed\n', status: 0 });
});

test('a connection that is being made does not outlive its host', () => {
  const { printed, status } = run(`
    import { createServer } from 'node:net';
    const host = createNodeHost({ onFatal: (error) => console.log('fatal', error) });
    const silent = createServer((socket) => {
      console.log('closed');
      host.close();
      socket.destroy();
      silent.close();
    }).listen(0, '127.0.0.1', () => {
      const address = { kind: 'tcp', host: '127.0.0.1', port: silent.address().port };
      const tls = { skipVerification: true, alpn: [] };
      const options = { timeoutMs: 1_000_000, tls };
      host.network.connect(address, options, () => console.log('connected'));
    });
  `);
  assert.deepEqual({ printed, status }, { printed: 'closed\n', status: 0 });
});

test('an open host keeps the process alive until its work is done', () => {
  const { printed } = run(`
    const host = createNodeHost({ onFatal: (error) => console.log('fatal', error) });
    host.timers.after(20, () => console.log('timer'));
  `);
  assert.equal(printed, 'timer\n');
});

test('one host dies, its neighbour goes on', () => {
  const { printed } = run(`
    const first = createNodeHost({ onFatal: (error) => console.log('first:', error.message) });
    const second = createNodeHost({ onFatal: (error) => console.log('second:', error.message) });
    first.timers.endOfTurn(() => {
      first.timers.after(5, () => console.log('never'));
      second.timers.after(10, () => console.log('alive'));
      throw new Error('bug');
    });
  `);
  assert.equal(printed, 'first: bug\nalive\n');
});

test('two hosts draw different numbers', () => {
  const hosts = [1, 2].map(() =>
    createNodeHost({ onFatal: (error) => assert.fail(String(error)) }),
  );
  const drawn = hosts.map((host) => [host.random.u32(), host.random.u32()].join());
  assert.notEqual(drawn[0], drawn[1]);
  for (const host of hosts) host.close();
});
