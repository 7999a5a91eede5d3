// The chart's copies of the packaged alert rules. Helm reads no file outside a chart, and npm packs no links.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/harness/oracles.js';

const PACKAGING = join(ROOT, 'packaging');

export function chartAlerts(): Record<string, string> {
  const copies: Record<string, string> = {};
  for (const file of readdirSync(PACKAGING).filter((name) => name.endsWith('-alerts.yml'))) {
    const header = `# Generated from packaging/${file} by \`npm run gen\`. Do not edit.\n`;
    const rules = readFileSync(join(PACKAGING, file), 'utf8');
    copies[`packaging/helm/etcd-ts/alerts/${file}`] = header + rules;
  }
  return copies;
}
