// Keeps a node running, to try the chart by hand. It writes a script that runs its arguments on the
// node, and stops when that script is deleted. Usage, as root:
//
//   node dist/test/interop/release/try-chart.js /tmp/on-node &
//   /tmp/on-node helm install db packaging/helm/etcd-ts -f /run/values.json --set allowOpenPorts=true

import assert from 'node:assert/strict';
import { existsSync, readlinkSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { startChartNode } from './chart-node.js';

const script = process.argv[2] ?? assert.fail('name the script to write');

test('a node for the chart', async (t) => {
  const variables = Object.entries(await startChartNode(t));
  const namespace = readlinkSync('/proc/self/ns/pid').replace(/\D/g, '');
  const lines = [
    '#!/bin/sh -e',
    ...variables.map(([name, value]) => `export ${name}='${value}'`),
    `pid=$(lsns --type pid --noheadings --raw --output NS,PID | sed -n 's/^${namespace} //p')`,
    'exec nsenter --target="$pid" --mount --net --uts --pid env --chdir="$PWD" "$@"',
  ];
  writeFileSync(script, `${lines.join('\n')}\n`, { mode: 0o755 });
  console.log(`The node is ready. Run commands with ${script}, and delete that file to stop.`);
  while (existsSync(script)) await pause(1000);
});
