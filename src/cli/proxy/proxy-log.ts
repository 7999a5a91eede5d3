// The log of both proxies: lines of JSON on stderr, as a member's is by default.

import type { Logger } from '../../base/log.js';
import { nodeClock } from '../../host/node/node-clock.js';
import { streamOutput } from '../log/log-outputs.js';
import { zapLogger } from '../log/zap-log.js';

export function openProxyLog(least: 'debug' | 'info'): Logger {
  // Whoever read it is gone; the proxy is not there for its log.
  process.stderr.on('error', () => undefined);
  const output = streamOutput(process.stderr);
  const log = zapLogger(least, nodeClock.wallUs, (line) => output.write(line, least));
  log.info('Running: ', { args: process.argv.slice(1) });
  return log;
}
