// Importing this module switches every simulated disk of the process to the write path of macOS and
// Windows. The full sweeps can run that way:
//
//   node --import ./dist/test/sweep/without-dsync.js dist/test/sweep/crashes.test.js

import { SyncAfterWrite } from '../../src/host/sync-after-write.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';

const { open } = SimDisk.prototype;
SimDisk.prototype.open = function (path, options) {
  const file = open.call(this, path, { ...options, dsync: false });
  return options.dsync === true ? new SyncAfterWrite(file) : file;
};
