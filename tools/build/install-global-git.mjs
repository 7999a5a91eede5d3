// Makes `npm install -g GIT_URL` work. It runs first in the `prepare` script.
//
// npm prepares a git dependency by running `npm install` in a temporary clone. That inner npm
// inherits --global, so it moves the installation folder aside and puts a link to the clone in its
// place. The outer npm then unpacks through the link and deletes the clone, which leaves a dangling
// link. This script moves the folder back.
import { existsSync, mkdirSync, readdirSync, realpathSync, renameSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { MANIFEST, ROOT } from './install.mjs';

const { _PACOTE_NO_PREPARE_: gitUrls, npm_config_global_prefix: prefix } = process.env;

if (gitUrls && prefix) {
  const modules = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules');
  const target = join(modules, MANIFEST.name);
  if (existsSync(target) && realpathSync(target) === ROOT) {
    const movedName = new RegExp(`^\\.${MANIFEST.name}-\\w{8}$`);
    const moved = readdirSync(modules).find((name) => movedName.test(name));
    unlinkSync(target);
    if (moved === undefined) mkdirSync(target);
    else renameSync(join(modules, moved), target);
  }
}
