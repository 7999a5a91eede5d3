// Gives the programs the signal defaults of a Go program. The launchers load this file first, so
// that the defaults also apply while the program itself is loading.
const { isatty } = require('node:tty');

const ignore = () => undefined;

if (process.platform !== 'win32') {
  // Without listeners, Node opens its debugger port on SIGUSR1 and exits on SIGUSR2.
  process.on('SIGUSR1', ignore);
  process.on('SIGUSR2', ignore);

  // Node resets ignored signals at startup, which undoes nohup before any script can notice. What
  // remains of nohup is that it detaches the standard streams from the terminal (stdin on Linux
  // only), so a process in that state ignores SIGHUP.
  const streams = process.platform === 'linux' ? [0, 1, 2] : [1, 2];
  if (!streams.some(isatty)) process.on('SIGHUP', ignore);
}

// The kernel drops a signal for which the first process of a container has no handler. This listener
// runs before those of the program, and exits with the shell's status for the signal if there are none.
if (process.pid === 1) {
  for (const [signal, number] of Object.entries({
    SIGHUP: 1,
    SIGINT: 2,
    SIGQUIT: 3,
    SIGTERM: 15,
  })) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + number);
    });
  }
}

/**
 * Node runs listeners from the event loop, so a SIGINT that arrives while the program loads reaches
 * the listener that its command adds. If there is none, the signal has its default effect.
 */
function deferInterrupt() {
  if (process.pid === 1 || process.platform === 'win32') return;
  process.once('SIGINT', () => {
    if (process.listenerCount('SIGINT') === 0) process.kill(process.pid, 'SIGINT');
  });
}

module.exports = { deferInterrupt };
