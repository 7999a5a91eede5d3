// The server on a disk that lies (lying-disk.ts), with small segments: a program that the proof of
// sync must see through. PROOF_LIE names the lie; without it this is an honest server.

import { loggerTo } from '../../src/base/log.js';
import { parseFlags } from '../../src/cli/etcd/flags.js';
import { OptionReader } from '../../src/config/option-reader.js';
import { settle } from '../../src/config/settings.js';
import { Member } from '../../src/embed/member.js';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { LIES, LyingDisk } from './lying-disk.js';

const SEGMENT_BYTES = 262_144;

function main(): void {
  const parsed = parseFlags(process.argv.slice(2));
  if (parsed.refusal !== undefined) throw new Error(JSON.stringify(parsed.refusal));
  const settings = settle(new OptionReader(parsed.given.values));
  if (typeof settings === 'string') throw new Error(settings);
  const end = (error: unknown): never => {
    console.error(error);
    process.exit(1);
  };
  const host = createNodeHost({ onFatal: end });
  const lie = LIES.find((one) => one === process.env.PROOF_LIE);
  const member = new Member({
    host: { ...host, disk: new LyingDisk(host.disk, lie) },
    log: loggerTo((level, message) => console.error(level, message)),
    options: { ...settings.member, walSegmentBytes: SEGMENT_BYTES },
    listener: settings.listener,
    ready: () => undefined,
    failed: end,
    fatal: end,
    removed: () => end('removed'),
  });
  member.start();
}

main();
