// Writes dist/bin/manual.pack: the manual's pages and images, and the part of the console that shows
// them. It is no bundle, so a member reads it only when a browser asks for the manual.
// src/api/console/manual-pack.ts describes the format.
import { readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ROOT } from './install.mjs';
import { manualSources } from './manual-sources.mjs';

export const MANUAL_PACK = 'manual.pack';

const PACK_PATH = join(ROOT, 'dist', 'bin', MANUAL_PACK);
const CONSOLE = join(ROOT, 'dist', 'bin', 'console');
const IMAGE = /\.(png|jpg|svg)$/;

/** Whether a file of the console belongs into the pack, instead of the server's bundles. */
export function isManualFile(name) {
  return name.startsWith('manual');
}

export function isManualStale() {
  const changedMs = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const { files, folders } = manualSources();
  const sources = [...files, ...folders].map((path) => join(ROOT, path));
  const builtMs = changedMs(PACK_PATH);
  return [...sources, join(CONSOLE, 'console.js')].some((path) => changedMs(path) >= builtMs);
}

/** The console must be built first. */
export function buildManual() {
  const scripts = readdirSync(CONSOLE)
    .filter(isManualFile)
    .map((name) => [name, readFileSync(join(CONSOLE, name))]);
  const entries = [...scripts, ...contentFiles()].map(([name, bytes]) => [name, gzipSync(bytes)]);
  const index = JSON.stringify(entries.map(([name, bytes]) => [name, bytes.length]));
  const pack = Buffer.concat([Buffer.from(`${index}\n`), ...entries.map(([, bytes]) => bytes)]);
  // A running member may be reading the pack.
  const temporary = join(ROOT, 'dist', `.manual-${process.pid}`);
  writeFileSync(temporary, pack);
  renameSync(temporary, PACK_PATH);
}

/** All text is in one file, so that an open manual keeps working while its member is stopped. */
function contentFiles() {
  const texts = {};
  const images = {};
  const files = [];
  for (const path of manualSources().files) {
    const bytes = readFileSync(join(ROOT, path));
    if (IMAGE.test(path)) {
      images[path] = `manual-${path.replace(/[^\w](?=.*\.)/g, '-')}`;
      files.push([images[path], bytes]);
    } else texts[path] = bytes.toString('utf8');
  }
  return [['manual.json', JSON.stringify({ texts, images })], ...files];
}
