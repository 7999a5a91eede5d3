// Prepares the path of a Unix socket, and finds the true cause if it is unusable.
//
// libuv reports a missing folder as EACCES. Node.js 20 and 22 truncate a long path, and later
// versions report only EINVAL.

import { existsSync, lstatSync, stat, unlink } from 'node:fs';
import { connect } from 'node:net';
import { NetworkError } from '../../host.js';

/** The size of `sun_path`. */
const PATH_BYTES_MAX = process.platform === 'linux' ? 108 : 104;

type Failure = NodeJS.ErrnoException;

export function validateSocketPath(
  action: 'listen' | 'dial',
  path: string,
): NetworkError | undefined {
  const sizeBytes = Buffer.byteLength(path);
  if (sizeBytes <= PATH_BYTES_MAX || process.platform === 'win32') return undefined;
  const cause = `the path has ${sizeBytes} bytes, and that of a socket can have ${PATH_BYTES_MAX}`;
  return new NetworkError('ENAMETOOLONG', `${action} unix ${path}: ${cause}; use a shorter one`);
}

/**
 * Removes a socket file on which no process listens. Any other file stays, and makes the listen fail.
 * `done` runs later.
 */
export function prepareSocketPath(path: string, done: (error: Failure | undefined) => void): void {
  const invalid = validateSocketPath('listen', path);
  if (invalid !== undefined) {
    process.nextTick(done, invalid);
    return;
  }
  const probe = connect({ path });
  probe.once('connect', () => {
    probe.destroy();
    done(undefined);
  });
  probe.once('error', ({ code }: Failure) => {
    if (code === 'ECONNREFUSED' && lstatSync(path, { throwIfNoEntry: false })?.isSocket())
      unlink(path, (error) => done(error && error.code !== 'ENOENT' ? error : undefined));
    else done(undefined);
  });
}

function isOtherFile(path: string): boolean {
  return process.platform !== 'win32' && existsSync(path) && !lstatSync(path).isSocket();
}

export function explainBindError(
  path: string,
  error: Failure,
  done: (cause: Failure) => void,
): void {
  // Unlike dirname, this treats a path with a trailing slash as a folder, as the kernel does.
  const folder = path.slice(0, path.lastIndexOf('/') + 1) || '.';
  if (error.code === 'EACCES') stat(folder, (cause) => done(cause ?? error));
  else if (error.code === 'EADDRINUSE' && isOtherFile(path)) {
    const cause = 'the path is taken by a file or a folder that is not a socket; use another path';
    done(new NetworkError('EEXIST', `listen unix ${path}: ${cause}`));
  } else done(error);
}
