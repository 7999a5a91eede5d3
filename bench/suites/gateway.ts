// The JSON gateway beside that of the real etcd: the same requests over HTTP to each in turn.
//
//   npm run bench -- gateway --peer PATH_OF_ETCD [--seconds 4 --rounds 2]
//
// Each of 50 connections asks for the next answer when it has the last one. The client shares the
// machine with the server, so the CPU time of a call says more than the calls a second.

import net from 'node:net';
import { performance } from 'node:perf_hooks';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { type Figures, printTable, type Results, tableOf } from '../load/figures-table.js';
import { pause } from '../load/rows.js';
import type { ServerProcess } from '../load/server-process.js';
import { kindsOf, onServer } from '../load/scene-bench.js';

const CONNECTIONS = 50;
const KEYS = 1000;
const WARM_UP_MS = 1000;
const HEAD_END = '\r\n\r\n';
const LAST_CHUNK = Buffer.from('0\r\n\r\n');

const b = (text: string): string => Buffer.from(text).toString('base64');
const keyOf = (number: number): string => b(`key-${String(number % KEYS).padStart(4, '0')}`);
const VALUE = b('v'.repeat(256));

const SCENES: Readonly<Record<string, (number: number) => { path: string; body: string }>> = {
  put: (number) => ({ path: 'kv/put', body: `{"key":"${keyOf(number)}","value":"${VALUE}"}` }),
  get: (number) => ({ path: 'kv/range', body: `{"key":"${keyOf(number)}"}` }),
  'range of 1,000 keys': () => {
    return { path: 'kv/range', body: `{"key":"${b('key-')}","range_end":"${b('key.')}"}` };
  },
};

/** Asks over one connection, one request after the other. */
class Asker {
  answers = 0;
  private readonly socket: net.Socket;
  private readonly next: () => string;
  /** Bytes of the answer that are still to come; -1: its head is; undefined: it comes in chunks. */
  private leftBytes: number | undefined = -1;

  constructor(port: number, next: () => string) {
    this.next = next;
    this.socket = net.connect({ host: '127.0.0.1', port, noDelay: true });
    this.socket.on('connect', () => this.socket.write(next()));
    this.socket.on('data', (bytes: Buffer) => this.take(bytes));
  }

  close(): void {
    this.socket.destroy();
  }

  private take(bytes: Buffer): void {
    if (this.leftBytes === -1) {
      const end = bytes.indexOf(HEAD_END) + HEAD_END.length;
      const head = bytes.toString('latin1', 0, end);
      if (!head.startsWith('HTTP/1.1 200')) throw new Error(bytes.toString());
      const length = /\r\ncontent-length: (\d+)/i.exec(head)?.[1];
      this.leftBytes = length === undefined ? undefined : Number(length) - bytes.length + end;
    } else if (this.leftBytes !== undefined) this.leftBytes -= bytes.length;
    const isOver =
      this.leftBytes === undefined ? bytes.subarray(-5).equals(LAST_CHUNK) : this.leftBytes === 0;
    if (!isOver) return;
    this.answers++;
    this.leftBytes = -1;
    this.socket.write(this.next());
  }
}

async function load(server: ServerProcess, scene: string, measuredMs: number): Promise<Figures> {
  const request = SCENES[scene];
  if (request === undefined) throw new Error(`no scene ${scene}`);
  let number = 0;
  const next = (): string => {
    const { path, body } = request(number++);
    return `POST /v3/${path} HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}${HEAD_END}${body}`;
  };
  const askers = Array.from({ length: CONNECTIONS }, () => new Asker(server.clientPort, next));
  const answers = (): number => askers.reduce((sum, asker) => sum + asker.answers, 0);
  await pause(WARM_UP_MS);
  const [sinceMs, cpuMs, before] = [performance.now(), server.cpuMs(), answers()];
  await pause(measuredMs);
  const count = answers() - before;
  const figures = {
    'calls/s': (count * 1000) / (performance.now() - sinceMs),
    'server CPU µs': ((server.cpuMs() - cpuMs) * 1000) / count,
  };
  for (const asker of askers) asker.close();
  return figures;
}

const { values } = parseFlags({
  options: {
    peer: { type: 'string' },
    seconds: { type: 'string', default: '4' },
    rounds: { type: 'string', default: '2' },
  },
});

for (let round = 0; round < Number(values.rounds); round++) {
  const results: Results = {};
  for (const kind of kindsOf({ ...values, node: '--max-semi-space-size=16' }, false)) {
    await onServer([], async (server) => {
      for (const scene of Object.keys(SCENES)) {
        results[scene] ??= {};
        results[scene][kind.name] = await load(server, scene, Number(values.seconds) * 1000);
      }
    })(kind, dataFolder());
  }
  printTable(tableOf(Object.keys(SCENES), results, {}));
}
