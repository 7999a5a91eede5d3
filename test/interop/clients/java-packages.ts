// The Java libraries that a program in interop/<folder> needs, as its pom.xml pins them.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../harness/oracles.js';
import { requireTool } from '../../harness/required-tools.js';
import { installedPackages } from './installed-packages.js';

const COPY_GOAL = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies';

/** The class path; undefined without a JDK or Maven. */
export function findJavaPackages(folder: string): string | undefined {
  if (requireTool('javac') || requireTool('mvn')) return undefined;
  const pom = join(ROOT, 'interop', folder, 'pom.xml');
  const copy = ['mvn', '--batch-mode', '--quiet', '--file', pom, COPY_GOAL];
  const jars = installedPackages({
    folder,
    key: readFileSync(pom, 'utf8'),
    commandFor: (target) => [...copy, `-DoutputDirectory=${target}`],
  });
  return join(jars, '*');
}
