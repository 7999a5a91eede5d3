// A process that measures one scenario with one build of the library, and prints the value.

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { SCENARIOS, type Stage } from './scenarios.js';

const [checkout, name, cluster] = process.argv.slice(2);
const { Client } = createRequire(import.meta.url)(join(checkout, 'dist', 'bin', 'client.cjs'));
const stage: Stage = { ...JSON.parse(cluster), connect: (endpoints) => new Client({ endpoints }) };
const value = await SCENARIOS[name].measure(stage);
process.stdout.write(String(value), () => process.exit(0));
