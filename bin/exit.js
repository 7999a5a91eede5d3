// Makes every exit of a program end its process.
//
// Node's own exit waits for all threads, and one of them may never finish. The thread pool can be blocked
// on a pipe or an unreachable disk, and V8's compiler can wait for a garbage collection on the main
// thread (nodejs/node#54918). So after the `exit` listeners, the process becomes a shell that only exits.
const { accessSync, constants } = require('node:fs');

const SHELL = '/bin/sh';
/** The standard streams that the program has used. Node creates each at its first use. */
const opened = new Set();

function trackStream(name) {
  const { get } = Object.getOwnPropertyDescriptor(process, name);
  Object.defineProperty(process, name, {
    get: () => {
      const stream = get.call(process);
      opened.add(stream);
      return stream;
    },
  });
}

/** Node's exit does this too. Other processes share the terminal and the pipes, and would get EAGAIN. */
function restoreStreams() {
  for (const stream of opened) {
    if (stream.isRaw) stream.setRawMode(false);
    stream._handle?.setBlocking(true);
  }
}

function becomeShell(status) {
  try {
    // A failed execve aborts the process.
    accessSync(SHELL, constants.X_OK);
    restoreStreams();
    process.execve(SHELL, ['sh', '-c', `exit ${status & 0xff}`], {});
  } catch {
    // Node's own exit follows.
  }
}

function replaceExit() {
  for (const name of ['stdin', 'stdout', 'stderr']) trackStream(name);
  const { exit } = process;
  process.exit = (...status) => {
    // It is added now, so that it runs last.
    process.once('exit', becomeShell);
    exit(...status);
  };
  // Node handles these two without process.exit.
  process.on('beforeExit', () => process.exit());
  process.on('uncaughtException', (error) => {
    console.error(error);
    process.exit(1);
  });
}

const isNode = !process.versions.bun && !process.versions.deno;
if (isNode && process.execve !== undefined && process.platform !== 'win32') replaceExit();
