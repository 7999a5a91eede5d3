// The ports of a member answer plain HTTP as the real one's do: the same requests to both, and
// status, headers and bodies compared. Differences that we want are rows of test/interop/differences.yaml,
// and each must show.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { freePort, MemberProcess, type MemberOptions } from '../../harness/member-process.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import {
  LEADERLESS,
  LEARNER,
  MANY_PORTS,
  ONE_PORT,
  type PortName,
  type PortRequest,
  underAlarm,
} from './http-requests.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { askPlainly, type Place } from './plain-http.js';
import { GO_ETCD, skip } from '../../harness/go-etcd.js';
import { newMember } from '../../harness/built-server.js';
import { readDifferences } from '../../../tools/differential/accepted.js';

const DIFFERENCES = readDifferences().map(({ id }) => id);
/** The default of Go etcd. */
const ANY_ORIGIN = '--cors=*';
const BINARIES = [GO_ETCD, OUR_ETCD];

type Places = Partial<Record<PortName, Place>>;
type Flags = Omit<MemberOptions, 'binary' | 'dataDir'>;

async function start(t: TestContext, binary: string, flags: Flags = {}): Promise<MemberProcess> {
  const member = newMember(t, { binary, ...flags });
  await member.choosePorts();
  return member;
}

function placesOf(member: MemberProcess): Places {
  return { client: member.clientPort, peer: member.peerPort };
}

async function textOf(places: Places, request: PortRequest): Promise<string> {
  const place = places[request.port];
  assert.ok(place !== undefined, request.port);
  const line = / HTTP\//.test(request.line) ? request.line : `${request.line} HTTP/1.1`;
  const lines = [line, ...(request.headers ?? [])];
  const { status, headers, body } = await askPlainly(place, { lines, body: request.body });
  return [status, ...headers, request.ownBody === true ? '' : inOrder(body)].join('\n');
}

/** The real server tells of its checks in a new order each time. */
function inOrder(body: string): string {
  return body.startsWith('[') ? body.split('\n').sort().join('\n') : body;
}

async function compare(places: readonly Places[], all: readonly PortRequest[]): Promise<void> {
  const wrong: string[] = [];
  let count = 0;
  for (const request of all) {
    const [theirs, ours] = await Promise.all(places.map((each) => textOf(each, request)));
    count += 1;
    const { port, line, headers = [], differs } = request;
    const name = [port, line, ...headers].join(' ');
    if (differs !== undefined) {
      if (theirs === ours) wrong.push(`${name}: no difference ${differs}`);
      if (!DIFFERENCES.includes(differs)) wrong.push(`${name}: no row ${differs}`);
    } else if (theirs !== ours) wrong.push(`${name}\ntheirs: ${theirs}\nours: ${ours}`);
  }
  console.log(`plain HTTP: ran ${count} of ${all.length} requests, ${wrong.length} differences`);
  assert.deepEqual(wrong, [], wrong.join('\n\n'));
}

test('a member with one port for clients', { skip }, async (t) => {
  const places = BINARIES.map(async (binary) => {
    const member = await start(t, binary, { flags: [ANY_ORIGIN] });
    await member.start();
    await member.untilStorageVersion();
    return placesOf(member);
  });
  await compare(await Promise.all(places), [
    ...ONE_PORT,
    ...underAlarm('NOSPACE'),
    ...underAlarm('CORRUPT'),
  ]);
});

test('a member with a port for each purpose', { skip }, async (t) => {
  const places = BINARIES.map(async (binary) => {
    const [http, metrics] = [await freePort(), await freePort()];
    const socket = join(temporaryFolder(t, 'socket'), 'http.sock');
    const flags = [
      `--listen-client-http-urls=http://127.0.0.1:${http},unix://${socket}`,
      `--listen-metrics-urls=http://127.0.0.1:${metrics}`,
      '--cors=http://a.example:8080,http://b.example:80',
      '--host-whitelist=known.example,127.0.0.1,::1',
      '--enable-grpc-gateway=false',
    ];
    const member = await start(t, binary, { flags });
    await member.start();
    await member.untilStorageVersion();
    return { ...placesOf(member), http, socket, metrics };
  });
  await compare(await Promise.all(places), MANY_PORTS);
});

test('a member without a leader', { skip }, async (t) => {
  const places = BINARIES.map(async (binary) => {
    const [peerPort, metrics, nobody] = [await freePort(), await freePort(), await freePort()];
    const initialCluster = `m1=http://127.0.0.1:${peerPort},m2=http://127.0.0.1:${nobody}`;
    const flags = [`--listen-metrics-urls=http://127.0.0.1:${metrics}`];
    if (binary === OUR_ETCD) flags.push('--initial-cluster-wait=false');
    const member = await start(t, binary, { flags, peerPort, initialCluster });
    member.spawn();
    await untilAnswered(metrics);
    return { metrics };
  });
  await compare(await Promise.all(places), LEADERLESS);
});

async function untilAnswered(port: number): Promise<void> {
  const lines = ['GET /livez HTTP/1.1'];
  await eventually(async () => assert.match((await askPlainly(port, { lines })).status, /200/));
}

test('a learner', { skip }, async (t) => {
  const places = BINARIES.map(async (binary) => {
    const voter = await start(t, binary);
    await voter.start();
    const peerPort = await freePort();
    const peerUrl = `http://127.0.0.1:${peerPort}`;
    const added = await askPlainly(voter.clientPort, {
      lines: ['POST /v3/cluster/member/add HTTP/1.1'],
      body: JSON.stringify({ peerURLs: [peerUrl], isLearner: true }),
    });
    assert.match(added.status, /200/, added.body);
    const learner = await start(t, binary, {
      name: 'm2',
      peerPort,
      initialCluster: `m1=${voter.peerUrl},m2=${peerUrl}`,
      flags: ['--initial-cluster-state=existing', ANY_ORIGIN],
    });
    learner.spawn();
    await learner.untilLogged(/ready to serve client requests/, 30_000);
    return placesOf(learner);
  });
  await compare(await Promise.all(places), LEARNER);
});
