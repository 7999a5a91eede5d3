// Translates the positions of built files in a failure's output to TypeScript lines. With
// --enable-source-maps, each test process would spend a quarter of a second on maps that only a failure needs.
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const POSITION = /(?<![^\s(])((?:file:\/\/)?\/[^\s()]*\.[cm]?js):(\d+):(\d+)/g;

export function withSourceLines(text) {
  return text.replace(POSITION, (position, file, line, column) => {
    const path = file.startsWith('file:') ? fileURLToPath(file) : file;
    if (!existsSync(`${path}.map`)) return position;
    const map = new SourceMap(JSON.parse(readFileSync(`${path}.map`, 'utf8')));
    const { originalSource, originalLine, originalColumn } = map.findEntry(line - 1, column - 1);
    if (originalSource === undefined) return position;
    return `${resolve(dirname(path), originalSource)}:${originalLine + 1}:${originalColumn + 1}`;
  });
}
