// The server's decision about what it is told, without the server: what it would log, print and end
// with, or the settings that it would start with.

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { loggerTo, silentLogger } from '../../src/base/log.js';
import { readFile } from '../../src/cli/etcd/config-file.js';
import { configure } from '../../src/cli/etcd/configuration.js';
import { openOutputs } from '../../src/cli/log/log-outputs.js';
import type { LogSettings } from '../../src/cli/log/log-settings.js';
import { PeerTls } from '../../src/embed/peer-tls.js';
import type { Settings } from '../../src/config/settings.js';
import { createNodeHost } from '../../src/host/node/node-host.js';

const HOST = createNodeHost({
  onFatal: (error) => {
    throw error;
  },
});

export interface Told {
  /** undefined: it would start. */
  readonly exitCode: number | undefined;
  /** Of the log: level, message and fields. Of other texts the first line. */
  readonly lines: readonly string[];
  /** The last error in the log, or what was said outside of it. */
  readonly words: string;
  readonly settings: Settings | undefined;
}

/** Only what cannot be opened is tried: a test leaves no logs behind. */
function openingComplaint(settings: LogSettings): string | undefined {
  const isHopeless = settings.outputs.some((name) => name === '' || !existsSync(dirname(name)));
  const opened = isHopeless ? openOutputs(settings) : [];
  return typeof opened === 'string' ? opened : undefined;
}

/** The configuration file is where the flag says, or `file`. */
export async function tell(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  file?: string,
): Promise<Told> {
  const lines: string[] = [];
  let words = '';
  const configuration = await configure({
    args: ['etcd', ...args],
    environment,
    readFile: file === undefined ? readFile : () => ({ text: file }),
    openLog: (settings) => {
      const log = loggerTo((level, msg, fields) => {
        lines.push(`${level} ${msg} ${JSON.stringify(fields)}`);
        if (typeof fields.error === 'string') words = fields.error;
      });
      const complaint = openingComplaint(settings);
      return complaint ?? { ...log, toggleDebug: () => 'debug', reopen: () => undefined };
    },
    print: (text) => {
      words = text.split('\n')[0] ?? '';
    },
    complain: (text) => {
      words = text.split('\n')[0] ?? '';
      lines.push(words);
    },
  });
  if (configuration.kind === 'end') {
    return { exitCode: configuration.exitCode, lines, words, settings: undefined };
  }
  const { settings } = configuration;
  return { exitCode: undefined, lines, words, settings };
}

/** What the member looks at before anything begins; one that makes its own would leave files. */
export function certificateComplaint({ peerTls }: Settings): string | undefined {
  if (peerTls.selfSigned !== undefined) return undefined;
  return new PeerTls({ host: HOST, log: silentLogger }, peerTls, undefined).complaint();
}
