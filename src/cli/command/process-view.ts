// This process as it may be shown to who asks its member for /debug/vars and profiles.

import type { ProcessView } from '../../api/http/debug-pages.js';
import { createNodeProfiler } from '../../host/node/node-profiler.js';
import { maskArguments } from './secrets.js';

export function processView({ hasProfiles }: { readonly hasProfiles: boolean }): ProcessView {
  return {
    commandLine: maskArguments(process.argv.slice(1)),
    memory: () => {
      const { rss, heapTotal, heapUsed, external } = process.memoryUsage();
      return {
        Alloc: heapUsed + external,
        Sys: rss,
        HeapAlloc: heapUsed,
        HeapSys: heapTotal,
        OtherSys: external,
      };
    },
    openProfiler: hasProfiles ? createNodeProfiler : undefined,
  };
}
