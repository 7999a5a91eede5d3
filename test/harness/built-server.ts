// The built server as the tests of bad input use it: one that serves, one that must end by itself,
// the sign of life after each fault, and the proof that a directory was left alone.
//
// The sign of life is a Put with a value never used before, read back by a linearizable Range over
// the same fresh connection: it passes the log, apply and the store.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  decodeRangeResponse,
  encodePutRequest,
  encodeRangeRequest,
  newPutRequest,
  newRangeRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { temporaryFolder } from './folders.js';
import { OUR_ETCD } from './oracles.js';
import { GrpcConnection } from './protocols/grpc-call.js';
import { type MemberOptions, MemberProcess } from './member-process.js';

export { OUR_ETCD } from './oracles.js';

/** By default etcd-ts on a new data directory. It is not started yet, and is killed with the test. */
export function newMember(t: TestContext, options: Partial<MemberOptions> = {}): MemberProcess {
  const dataDir = options.dataDir ?? join(temporaryFolder(t, 'server'), 'data');
  const member = new MemberProcess({ binary: OUR_ETCD, ...options, dataDir });
  t.after(() => member.kill9());
  return member;
}

/** Like `newMember`, and serving. */
export async function startServer(
  t: TestContext,
  options: Partial<MemberOptions> = {},
): Promise<MemberProcess> {
  const member = newMember(t, options);
  await member.start();
  return member;
}

const PUT = '/etcdserverpb.KV/Put';
const RANGE = '/etcdserverpb.KV/Range';

function text(words: string): Uint8Array {
  return Buffer.from(words, 'utf8');
}

/** Puts and expects OK. */
export async function put(
  connection: GrpcConnection,
  key: string,
  value: Uint8Array | string,
): Promise<void> {
  const bytes = typeof value === 'string' ? text(value) : value;
  const answer = await connection.unary(
    PUT,
    encodePutRequest(newPutRequest({ key, value: bytes })),
  );
  assert.equal(answer.code, 0, `put ${key}: ${answer.code} ${answer.message}`);
}

/** The value of a key by a linearizable read; undefined: no such key. */
export async function get(connection: GrpcConnection, key: string): Promise<string | undefined> {
  const answer = await connection.unary(RANGE, encodeRangeRequest(newRangeRequest({ key })));
  assert.equal(answer.code, 0, `range ${key}: ${answer.code} ${answer.message}`);
  const message = answer.messages[0];
  assert.ok(message !== undefined, 'a range without a response');
  const value = decodeRangeResponse(message).kvs[0]?.value;
  return value === undefined ? undefined : Buffer.from(value).toString('utf8');
}

let signs = 0;

/** The same process answers a put that it never saw before. */
export async function assertServes(member: MemberProcess, after: string): Promise<void> {
  assert.ok(member.isRunning, `the server ended after: ${after}\n${member.logText.slice(-2000)}`);
  const connection = new GrpcConnection(member.clientUrl);
  try {
    signs += 1;
    const sign = signs;
    await put(connection, 'sign-of-life', `sign ${sign}`);
    const found = await get(connection, 'sign-of-life');
    // Who looks at the same time may have put the next one.
    const seen = Number(/^sign (\d+)$/.exec(found ?? '')?.[1]);
    assert.ok(seen >= sign && seen <= signs, `after: ${after}: ${found} instead of sign ${sign}`);
  } finally {
    connection.close();
  }
}

/** Resident memory of a process, in bytes. */
export function residentBytes(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/status`, 'utf8');
  const kilobytes = /^VmRSS:\s+(\d+) kB$/m.exec(fields)?.[1];
  assert.ok(kilobytes !== undefined, 'the kernel tells no VmRSS');
  return Number(kilobytes) * 1024;
}

export interface Ended {
  readonly code: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Log lines of level fatal, warn of the command line included: why it ended. */
  readonly lastWords: string;
}

const RUN_TIMEOUT_MS = 60_000;

/** Runs the server with these arguments until it ends by itself. */
export function runToEnd(
  args: readonly string[],
  options: { readonly env?: Readonly<Record<string, string>>; readonly cwd?: string } = {},
): Promise<Ended> {
  return new Promise((resolve, reject) => {
    const child = spawn(OUR_ETCD, [...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...options.env },
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    });
    let stdout = '';
    let stderr = '';
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString('utf8');
    });
    child.stderr.on('data', (chunk: Buffer) => {
      stderr += chunk.toString('utf8');
    });
    const timer = setTimeout(() => {
      child.kill('SIGKILL');
      reject(new Error(`etcd ${args.join(' ')} runs on\n${stderr.slice(-4096)}`));
    }, RUN_TIMEOUT_MS);
    child.once('error', reject);
    child.once('close', (code, signal) => {
      clearTimeout(timer);
      resolve({ code, signal, stdout, stderr, lastWords: lastWordsOf(stderr) });
    });
  });
}

/** The text of `error` in the last line of a JSON log; the last line itself if it is none. */
function lastWordsOf(log: string): string {
  const line = log.trimEnd().split('\n').at(-1) ?? '';
  try {
    const { error } = JSON.parse(line) as { error?: unknown };
    return typeof error === 'string' ? error : line;
  } catch {
    return line;
  }
}

/**
 * Name, kind, permissions, size and content of everything below a directory, as one text. Two equal
 * texts mean that nothing was changed.
 */
export function imageOf(directory: string): string {
  const lines: string[] = [];
  const visit = (path: string, name: string): void => {
    const stat = lstatSync(path);
    const permissions = (stat.mode & 0o7777).toString(8);
    if (stat.isDirectory()) {
      lines.push(`${name}/ ${permissions}`);
      for (const child of readdirSync(path).sort()) visit(join(path, child), `${name}/${child}`);
    } else if (stat.isFile()) {
      const hash = createHash('sha1').update(readFileSync(path)).digest('hex');
      lines.push(`${name} ${permissions} ${stat.size} ${hash}`);
    } else {
      lines.push(`${name} ${stat.isSymbolicLink() ? `-> ${readlinkSync(path)}` : 'other'}`);
    }
  };
  visit(directory, '.');
  return lines.join('\n');
}
