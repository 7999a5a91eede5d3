// The rows of the client library and the embedded server. They measure a whole program that uses them.

import { dirname, join } from 'node:path';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { put, toolPath } from '../load/benchmark-tool.js';
import { fill, keyOf, PREFIX, VALUE_BYTES } from './data-sets.js';
import { besideGo, type Row, rowsOf, type Workload } from './row.js';
import { type Member, type Stage, type Usage, usageOf } from './stage.js';

const CONCURRENCY = 50;
const STORED_KEYS = 1000;

interface Operation {
  /** An expression with `client`, `index` and `value`. */
  readonly code: string;
  /** The same for etcd's benchmark tool. */
  readonly command: readonly string[];
}

const PUT = { code: "client.kv.put('key-' + index, value)", command: put(VALUE_BYTES) };
const GET = { code: `client.kv.get('${keyOf(0)}')`, command: ['range', keyOf(0)] };
const ENQUEUE = { ...PUT, code: "client.jobQueue('jobs').enqueue(value.toString())" };
const LIST = {
  code: `client.rpc.kv.range({ key: '${PREFIX}', rangeEnd: '\\0' })`,
  command: ['range', PREFIX, '--prefix'],
};

/** `open` declares `client` and `close`, and can use the exports of the bundle as `library`. */
function program(stage: Stage, bundle: string, open: string, code: string): Promise<Usage> {
  const path = join(dirname(stage.tools.etcd), '..', 'dist', 'bin', bundle);
  const source = `
    import library from ${JSON.stringify(path)};
    ${open}
    const value = Buffer.alloc(${VALUE_BYTES}, 'v');
    let next = 0;
    async function work() {
      for (let index = next++; index < ${stage.size}; index = next++) await ${code};
    }
    await Promise.all(Array.from({ length: ${CONCURRENCY} }, work));
    await close();`;
  return stage.command(process.execPath, ['--input-type=module', '--eval', source]);
}

function goProgram(stage: Stage, { url }: Member, command: readonly string[]): Promise<Usage> {
  const flags = [`--endpoints=${url}`, `--clients=${CONCURRENCY}`, `--total=${stage.size}`];
  return stage.command(toolPath(), [...command, ...flags]);
}

async function filledMember(stage: Stage): Promise<Member> {
  const member = await stage.member({ binary: OUR_ETCD });
  await fill(member.client, STORED_KEYS);
  return member;
}

function clientRow({ code, command }: Operation): Pick<Row, 'run' | 'baseline'> {
  const run: Workload = async (stage) => {
    const { url } = await filledMember(stage);
    const open = `
      const client = new library.Client({ endpoints: '${url}' });
      const close = () => client.close();`;
    return program(stage, 'client.cjs', open, code);
  };
  const peer: Workload = async (stage) => goProgram(stage, await filledMember(stage), command);
  return { run, baseline: besideGo('clientv3', peer) };
}

function embeddedRow({ code, command }: Operation): Pick<Row, 'run' | 'baseline'> {
  const open = `
    const etcd = await library.startEtcd({ dataDir: 'data' });
    const { client } = etcd;
    const close = () => etcd.stop();`;
  const peer: Workload = async (stage) => {
    const member = await stage.member();
    let client: Usage = { cpuMs: 0, peakBytes: 0 };
    const server = await usageOf(member, async () => {
      client = await goProgram(stage, member, command);
    });
    return { cpuMs: server.cpuMs + client.cpuMs, peakBytes: server.peakBytes + client.peakBytes };
  };
  return {
    run: (stage) => program(stage, 'embed.cjs', open, code),
    baseline: besideGo('server and clientv3', peer),
  };
}

export const LIBRARY_ROWS: readonly Row[] = [
  ...rowsOf(
    { interface: 'client', size: [5000, 'requests'] },
    {
      put: clientRow(PUT),
      get: clientRow(GET),
      enqueue: clientRow(ENQUEUE),
      list: { ...clientRow(LIST), size: [50, 'lists of 1,000 keys'] },
    },
  ),
  ...rowsOf(
    { interface: 'embed', size: [5000, 'requests'] },
    { put: embeddedRow(PUT), get: embeddedRow(GET) },
  ),
];
