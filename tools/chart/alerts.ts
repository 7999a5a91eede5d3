// Copies the packaged alert rules into the chart. Helm reads no file outside a chart, and npm packs no links.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/harness/oracles.js';

const PACKAGING = join(ROOT, 'packaging');

for (const file of readdirSync(PACKAGING).filter((name) => name.endsWith('-alerts.yml'))) {
  const header = `# Generated from packaging/${file} by \`npm run gen\`. Do not edit.\n`;
  const rules = readFileSync(join(PACKAGING, file), 'utf8');
  writeFileSync(join(PACKAGING, 'helm', 'etcd-ts', 'alerts', file), header + rules);
}
