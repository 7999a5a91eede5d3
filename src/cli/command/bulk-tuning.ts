// V8 settings for a command that streams a database. With V8's defaults, its buffers cause a full collection
// every few megabytes.

import type { EventEmitter } from 'node:events';
import { memoryLimitBytes } from '../../host/node/node-limits.js';
import { tuneV8 } from './v8-tuning.js';

/** A command drops each buffer at once, so frequent scavenges are cheap. */
const NEW_BUFFERS_MEBIBYTES = 1;

export function tuneForBulkData(): void {
  // bin/code-cache.js saves now, because V8 rejects a cache that was made under other flags.
  (process as EventEmitter).emit('beforeV8Tuning');
  tuneV8(memoryLimitBytes(), NEW_BUFFERS_MEBIBYTES);
}
