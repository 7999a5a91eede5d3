// A name server for tests, by UDP: SRV records from a table, whose targets are all on this machine.
// Every other name does not exist.

import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryFolder } from './folders.js';

export interface SrvTarget {
  readonly name: string;
  readonly port: number;
}

const TYPE_A = 1;
const TYPE_AAAA = 28;
const TYPE_SRV = 33;
const HEADER_BYTES = 12;
const NO_SUCH_NAME = 3;

/** The environment in which a Node process asks this name server. */
export async function serveNames(
  t: TestContext,
  records: Readonly<Record<string, readonly SrvTarget[]>>,
  port = 0,
  isSilent: (query: Buffer) => boolean = () => false,
): Promise<{ readonly NODE_OPTIONS: string }> {
  const socket = createSocket('udp4');
  socket.on('message', (query, from) => {
    if (!isSilent(query)) socket.send(answerTo(query, records), from.port, from.address);
  });
  await new Promise<void>((resolve) => socket.bind(port, '127.0.0.1', resolve));
  t.after(() => socket.close());
  const preload = join(temporaryFolder(t, 'names'), 'names.cjs');
  const server = JSON.stringify([`127.0.0.1:${socket.address().port}`]);
  writeFileSync(preload, `require('node:dns').setServers(${server});\n`);
  return { NODE_OPTIONS: `--require=${preload}` };
}

/** The response of a server that has IPv4 addresses, and with `hasIpv6` also ::1 for each name. */
export function addressResponse(
  query: Buffer,
  addressOf: (name: string) => string | undefined,
  { hasIpv6 = false } = {},
): Buffer {
  return responseTo(query, (name) => ({ targets: [], address: addressOf(name) }), hasIpv6);
}

function answerTo(query: Buffer, records: Readonly<Record<string, readonly SrvTarget[]>>): Buffer {
  return responseTo(query, (name) => {
    const isHost = Object.values(records).some((list) => list.some((one) => one.name === name));
    return { targets: records[name] ?? [], address: isHost ? '127.0.0.1' : undefined };
  });
}

function responseTo(
  query: Buffer,
  lookUp: (name: string) => { targets: readonly SrvTarget[]; address: string | undefined },
  hasIpv6 = false,
): Buffer {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  const name = labels.join('.').toLowerCase();
  const type = query.readUInt16BE(at + 1);
  const { targets, address } = lookUp(name);
  const isHost = address !== undefined;
  const answers: Buffer[] = [];
  if (type === TYPE_SRV) answers.push(...targets.map((one) => recordOf(type, srvData(one))));
  if (type === TYPE_A && isHost)
    answers.push(recordOf(type, Buffer.from(address.split('.').map(Number))));
  if (type === TYPE_AAAA && isHost && hasIpv6)
    answers.push(recordOf(type, Buffer.alloc(16).fill(1, 15)));
  const header = Buffer.from(query.subarray(0, HEADER_BYTES));
  const isKnown = targets.length > 0 || isHost;
  header.writeUInt16BE(0x8180 | (isKnown ? 0 : NO_SUCH_NAME), 2);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(answers.length, 6);
  header.writeUInt32BE(0, 8);
  return Buffer.concat([header, query.subarray(HEADER_BYTES, at + 5), ...answers]);
}

function srvData({ name, port }: SrvTarget): Buffer {
  const labels = name.split('.').map((label) => {
    return Buffer.concat([Buffer.from([label.length]), Buffer.from(label, 'latin1')]);
  });
  const data = Buffer.concat([Buffer.alloc(6), ...labels, Buffer.alloc(1)]);
  data.writeUInt16BE(port, 4);
  return data;
}

/** A record about the name of the question, which lies at byte 12. */
function recordOf(type: number, data: Buffer): Buffer {
  const head = Buffer.alloc(HEADER_BYTES);
  head.writeUInt16BE(0xc00c, 0);
  head.writeUInt16BE(type, 2);
  head.writeUInt16BE(1, 4);
  head.writeUInt32BE(60, 6);
  head.writeUInt16BE(data.length, 10);
  return Buffer.concat([head, data]);
}
