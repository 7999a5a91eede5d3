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
