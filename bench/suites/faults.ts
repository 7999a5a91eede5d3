// `npm run bench -- faults --peer PATH_OF_ETCD`: what clients see of one failed process, machine,
// disk or link. The disk scenarios need strace. Other flags are in scene-bench.ts.
//
//   --rounds N   runs of each scenario on each server, each on a fresh cluster; 5

import { AVOID_LEADERSHIP } from '../faults/avoid-leadership.js';
import { Machines } from '../faults/machines.js';
import { ONE_ENDPOINT } from '../faults/one-endpoint.js';
import { REAL_CLIENTS } from '../faults/real-clients.js';
import type { Scenario } from '../faults/stage.js';
import { parseFlags, selectScenarios } from '../load/command-line.js';
import { runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';

function sceneOf({ rows, run }: Scenario): Scene {
  return async (kind, folder) => {
    const figures = await run({ kind, folder }, machines);
    return Object.fromEntries(
      Object.entries(rows).map(([row, marks], at) => [
        row,
        Object.fromEntries(Object.entries(figures[at]).filter(([name]) => name in marks)),
      ]),
    );
  };
}

const { values } = parseFlags({
  options: { ...SCENE_OPTIONS, rounds: { type: 'string', default: '5' } },
});
const all = { ...REAL_CLIENTS, ...ONE_ENDPOINT, 'avoid-leadership': AVOID_LEADERSHIP };
const names = Object.keys(all);
for (const name of selectScenarios(values.rows ?? values.scenes, names)) all[name].prepare?.();
const machines = new Machines();
const rows = Object.values(all).flatMap((scenario) => Object.entries(scenario.rows));
const marks = rows.flatMap(([row, marks]) =>
  Object.entries(marks).map(([name, mark]) => [`${row}: ${name}`, mark]),
);
await runScenes(
  {
    scenes: Object.fromEntries(names.map((name) => [name, sceneOf(all[name])])),
    marks: Object.fromEntries(marks),
    isUnprobed: true,
    rounds: Number(values.rounds),
    sideBySide: names.filter((name) => all[name].isSideBySide),
  },
  values,
);
