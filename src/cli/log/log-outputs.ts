// Where the lines of the server's log go: streams of the process, files, or the journal of systemd.
//
// The journal is reached the way every service reaches it: systemd connects our stderr with it, and
// a number in front of a line says how urgent it is (sd-daemon(3)). Node cannot send to its socket,
// so without such a stderr the start is refused.

import { existsSync, fstatSync } from 'node:fs';
import type { LogLevel } from '../../base/log.js';
import { quote, systemWords } from '../command/go-text.js';
import { LogFile, type LogOutput } from './log-file.js';
import { LogRotation } from './log-rotation.js';
import { JOURNAL, type LogSettings } from './log-settings.js';
import { LOG_QUEUE_BYTES_MAX, PipeOutput } from './pipe-output.js';
import { isPipe } from './pipe.js';
import { unblockTerminal } from './terminal-output.js';

const JOURNAL_SOCKET = '/run/systemd/journal/socket';
const STDERR = 2;
/** syslog(3) */
const PRIORITIES: Readonly<Record<LogLevel, number>> = {
  debug: 7,
  info: 6,
  warn: 4,
  error: 3,
  panic: 2,
  fatal: 2,
};

/** A text says which one cannot be opened. */
export function openOutputs(settings: LogSettings): readonly LogOutput[] | string {
  // Other outputs report their errors there.
  unblockTerminal(process.stderr);
  const outputs: LogOutput[] = [];
  for (const name of settings.outputs) {
    const output = openOutput(name, settings);
    if (typeof output === 'string') return output;
    outputs.push(output);
  }
  return outputs;
}

function openOutput(name: string, { rotation }: LogSettings): LogOutput | string {
  if (name === JOURNAL) return openJournal();
  if (name === 'stderr' || name === 'stdout') return streamOutput(process[name]);
  try {
    if (isPipe(name)) {
      const pipe = new PipeOutput(name);
      process.on('exit', () => pipe.drain());
      return pipe;
    }
    return new LogFile(name, rotation && new LogRotation(name, rotation, Date.now));
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    return `open sink ${quote(name)}: open ${name}: ${systemWords(code, code)}`;
  }
}

/** Node queues without a limit what the reader of a pipe has not taken. */
export function streamOutput(stream: NodeJS.WriteStream & { fd: number }): LogOutput {
  unblockTerminal(stream);
  let lostLines = 0;
  const reportLoss = (): void => {
    stream.write(`${lostLines} log lines were lost, because their reader was too slow\n`);
    lostLines = 0;
  };
  return {
    write: (line) => {
      if (lostLines === 0 && stream.writableLength < LOG_QUEUE_BYTES_MAX) stream.write(line);
      else if (lostLines++ === 0) stream.once('drain', reportLoss);
    },
    reopen: () => undefined,
  };
}

function openJournal(): LogOutput | string {
  if (!existsSync(JOURNAL_SOCKET)) {
    return `can't find journal (dial unixgram ${JOURNAL_SOCKET}: connect: no such file or directory)`;
  }
  // systemd says which stream it has connected.
  const { dev, ino } = fstatSync(STDERR, { bigint: true });
  if (process.env.JOURNAL_STREAM !== `${dev}:${ino}`) {
    return 'stderr is not connected to the journal; start etcd with systemd or systemd-cat';
  }
  const output = streamOutput(process.stderr);
  return {
    write: (line, level) => {
      output.write(`<${PRIORITIES[level]}>${line}`, level);
    },
    reopen: () => undefined,
  };
}
