// Repeats an action whenever a source file changes.
//
// It watches each folder, because the recursive watcher of Node 20 on Linux watches files, and loses
// one that an editor saves by renaming. `node --watch` knows only the built files.
import { readdirSync, watch } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** One save, or one checkout, is several events. */
const SETTLE_MS = 100;
const EDITOR_FILE = /^[.#]|~$/;

function foldersIn(folder) {
  const children = readdirSync(folder, { withFileTypes: true }).filter((one) => one.isDirectory());
  return [folder, ...children.flatMap(({ name }) => foldersIn(join(folder, name)))];
}

/** Yields at once, and then after each change. A change during the loop's body is not lost. */
export async function* changesIn(folders) {
  for (;;) {
    let onChange;
    const changed = new Promise((resolve) => {
      onChange = (_event, name) => EDITOR_FILE.test(name) || resolve();
    });
    const watchers = folders.flatMap(foldersIn).map((folder) => watch(folder, onChange));
    try {
      yield;
      await changed;
      await sleep(SETTLE_MS);
    } finally {
      for (const watcher of watchers) watcher.close();
    }
  }
}
