// The commands that bring back a tenant, as a shell reads them.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { undoCommands } from './tenant-recovery.js';

const SHOP = { name: 'shop', prefix: '__tenants/shop/0123456789abcdef/keys/' };

test('each user name is one printable word', () => {
  for (const user of ['a b', "o'$(x)", '-x', "a\n'b%", 'a\u202eb', '\x1b[2J']) {
    const [, command] = undoCommands({ ...SHOP, users: [user] }, -1);
    assert.match(command, /^[ -~]+$/);
    const script = `etcdctl() { printf '%s|' "$@"; }; ${command}`;
    const words = execFileSync('bash', ['-c', script], { encoding: 'utf8' });
    assert.equal(words, `tenant|add-user|${user === '-x' ? '--|' : ''}shop|${user}|`);
  }
});
