// How far long work has come is told on a terminal, and nowhere else. `script` of util-linux is the
// terminal; the server's answers are held up, so that the work is long.

import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { put, startServer } from '../../harness/built-server.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { passSome } from '../bad-input/slow-passage.js';
import { requireTool } from '../../harness/required-tools.js';

const HELD_MS = 1500;
const CLEAR_LINE = '\r\u001b[K';
const execute = promisify(execFile);
const hasScript = spawnSync('script', ['--version'], { stdio: 'ignore' }).status === 0;
const skip = requireTool('script', hasScript);

/** What a command prints whose answer is held up after so many bytes. */
async function printed(
  t: TestContext,
  { port, bytesMax, command }: { port: number; bytesMax: number; command: string },
): Promise<{ readonly terminal: string; readonly file: string }> {
  const mayGoOn = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, HELD_MS));
  const cwd = temporaryFolder(t, 'progress');
  const lineTo = async (): Promise<string> => {
    const endpoint = await passSome(t, port, { bytesMax, mayGoOn });
    return `${join(ROOT, 'bin', 'etcdctl')} --endpoints ${endpoint} ${command}`;
  };
  const onTerminal = await execute('script', ['-qec', await lineTo(), '/dev/null'], { cwd });
  const elsewhere = await execute('sh', ['-c', `${await lineTo()} 2>&1`], { cwd });
  return { terminal: onTerminal.stdout, file: elsewhere.stdout };
}

test('progress is a line on a terminal, and gone in the end', { skip }, async (t) => {
  const server = await startServer(t);
  const connection = new GrpcConnection(server.clientUrl);
  for (let i = 0; i < 3; i++) await put(connection, `k${i}`, Buffer.alloc(1_000_000, 0x61));
  connection.close();
  const port = server.clientPort;
  const save = { port, bytesMax: 1_000_000, command: 'snapshot save b.db' };
  const defrag = { port, bytesMax: 1, command: 'defrag' };
  const told = await Promise.all([printed(t, save), printed(t, defrag)]);
  const lines = [/^fetching snapshot: \d+ % of [34]\.\d MB$/, /^defragmenting \S+: \d+ s$/];
  for (const [i, { terminal, file }] of told.entries()) {
    const [, ...shown] = terminal.split(CLEAR_LINE);
    const rest = shown.pop() ?? assert.fail(terminal);
    assert.ok(shown.length > 0);
    for (const line of shown) assert.match(line, lines[i] ?? /never/);
    assert.match(rest, /^(\{"level"|Finished defragmenting)/, 'in the place of the line');
    assert.doesNotMatch(file, /\r|\u001b|^(fetching|defragmenting)/m);
  }
});
