// Test cases for the Keys, Space and Leases pages.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { ROOT } from '../harness/oracles.js';
import { base64 } from '../harness/browser/demo-store.js';
import { type Cases, MARKUP, PASSWORD, type Stage } from './stage.js';

async function contents({ client }: Stage, prefix: string): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for await (const page of client.kv.scan({ prefix })) {
    for (const { key, value } of page)
      found[key.slice(prefix.length)] = Buffer.from(value).toString('latin1');
  }
  return found;
}

export const KEY_CASES: Cases = {
  async 'a deep link opens the tree, also after a reload'({ page, client }) {
    for (let start = 1000; start < 1600; start += 100) {
      const success = Array.from({ length: 100 }, (_, i) => ({
        request_put: { key: base64(`/many/deep/item-${start + i}`), value: base64('x') },
      }));
      await client.call('kv/txn', { success });
    }
    await page.go('#keys?key=/many/deep/item-1300');
    await page.tab.reload();
    await page.read('.tree [aria-current]', 'item-1300');
    await page.read('.summary', 'Not live');
    await page.click('.tree button', 'Show more');
    await page.read('.tree a', 'item-1599');
    assert.doesNotMatch(
      String(await page.evaluate('JSON.stringify(sessionStorage)')),
      new RegExp(PASSWORD),
    );
    assert.equal(await page.evaluate('localStorage.length'), 0);
  },

  async 'search finds substrings, shows progress and can be canceled'({ page, client }) {
    await client.kv.put('/many/note', `Grüße ${MARKUP}`);
    await page.go('#keys?in=/many/');
    await page.click('button', 'Search');
    await page.type('.finder input', 'EM-159');
    await page.evaluate(
      `(seen('button', 'Find').click(), await until(() => seen('output', 'Searching')), seen('button', 'Cancel').click())`,
    );
    await page.read('output', 'Stopped: 0 matches in 32 of 601 keys');
    await page.click('button', 'Find');
    await page.read('output', '10 matches in 601 keys');
    await page.type('.finder input', 'alert(1');
    await page.click('[name=values]');
    await page.click('button', 'Find');
    await page.read('output', '1 match in 601 keys');
    await page.click('.matches a', `Grüße ${MARKUP}`);
    await page.read('.panel pre', MARKUP);
    await page.assertAccessible();
    await page.click('button', 'Search');
  },

  async 'Kubernetes values are valid, coloured YAML that can be copied'({ page, client }) {
    const object = {
      apiVersion: 'v1',
      kind: 'Rule',
      spec: ['*', '*.example.com', '*/5 * * * *', MARKUP],
    };
    await client.kv.put('/rule', JSON.stringify(object));
    await page.go('#keys?in=/rule&key=/rule');
    await page.read('pre [data-token=key]', 'apiVersion');
    const text = await page.read('pre.yaml');
    assert.deepEqual(parse(text), object);
    await page.tab.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    for (const [label, copied] of [
      ['Copy value', text],
      ['Copy name', '/rule'],
    ]) {
      await page.click('button', label);
      await page.gone('button', label);
      assert.equal(await page.evaluate('navigator.clipboard.readText()'), copied);
    }
  },

  async 'a Secret is hidden until the user asks, also as it changes'({ page, client }) {
    const put = (password: string): Promise<unknown> =>
      client.kv.put(
        '/hidden/db',
        JSON.stringify({ apiVersion: 'v1', kind: 'Secret', data: { password } }),
      );
    const assertHidden = async (): Promise<void> =>
      assert.doesNotMatch(await page.tab.content(), /c2VjcmV0/);
    await put('c2VjcmV0MQ==');
    await page.go('#keys?in=/hidden/&key=/hidden/db');
    await page.read('.history', 'Secret');
    await assertHidden();
    await page.click('button', 'Show Secret');
    await page.read('pre.yaml', 'password: c2VjcmV0MQ==');
    await put('c2VjcmV0Mg==');
    await page.click('.timeline a', 'Secret changed');
    await page.read('.inside button', 'Show Secret');
    await assertHidden();
    await page.assertAccessible();
    await page.click('.inside button', 'Show Secret');
    await page.read('.diff ins', 'c2VjcmV0Mg==');
    await page.go('#changes?in=/hidden/');
    await page.read('.event', 'Secret changed');
    await assertHidden();
    await page.go('#keys?in=/hidden/');
    await page.click('button', 'Search');
    await page.type('.finder input', 'password');
    await page.click('[name=values]');
    await page.click('button', 'Find');
    await page.read('.matches a', '/hidden/db');
    await assertHidden();
    await page.click('button', 'Search');
  },

  async 'leaving an edit asks first, and the keyboard works'(stage) {
    const { page, client } = stage;
    for (const name of ['one', 'two']) await client.kv.put(`/edit/${name}`, name);
    await page.go('#keys?in=/edit/&key=/edit/one');
    await page.click('button', 'Edit');
    await page.type('textarea', '{"draft":1}');
    await page.read('.mirror [data-token=number]', '1');
    await page.assertAccessible();
    await page.click('.tree a', 'two');
    await page.read('dialog', 'Discard unsaved changes?');
    await page.tab.keyboard.press('Escape');
    await page.gone('dialog');
    assert.equal(await page.evaluate('location.hash'), '#keys?in=/edit/&key=/edit/one');
    await page.tab.keyboard.press('Control+Enter');
    await page.read('.value-view', '"draft": 1');
    await page.click('button', 'Edit');
    await page.type('textarea', 'discarded');
    await page.click('.tree a', 'two');
    await page.submit('Discard');
    await page.read('.value-view', 'two');
    assert.deepEqual(await contents(stage, '/edit/'), { one: '{"draft":1}', two: 'two' });

    await page.find('.tree a', 'one').focus();
    await page.tab.keyboard.press('ArrowDown');
    await page.read('a:focus', 'two');
    await page.tab.keyboard.press('Escape');
    await page.gone('.panel');
    await page.tab.keyboard.press('/');
    await page.read('.search:focus');
    await page.tab.keyboard.press('ArrowDown');
    await page.read('a:focus', 'one');
    await stage.client.kv.put('/edit/one', 'plain');
    await page.click('.tree a', 'one');
    await page.read('.timeline', '{"draft":1} → plain');
  },

  async 'keys are created with a TTL, duplicated, deleted and restored, and a lease is revoked'(
    stage,
  ) {
    const { page, client } = stage;
    await page.go('#keys?in=/ttl/');
    await page.click('button', 'New key');
    await page.type('[name=key]', `/ttl/${MARKUP}`);
    await page.type('[name=ttl]', '3600');
    await page.type('textarea', 'up');
    await page.click('button', 'Put new key');
    await page.read('.facts', 'left of 60 min');
    await page.click('.panel button', 'Duplicate');
    await page.type('[name=key]', '/ttl/copy');
    await page.click('button', 'Put new key');
    await page.read('.panel h2', '/ttl/copy');
    await page.click('.panel button', 'Delete');
    await page.submit('Delete key');
    await page.read('.notice', 'Deleted /ttl/copy.');
    await page.click('.timeline a', 'was up');
    await page.click('button', 'Restore deleted value');
    await page.submit('Restore');
    await page.read('.notice', 'Restored /ttl/copy.');

    const id = (await client.kv.get(`/ttl/${MARKUP}`))?.lease.toString(16);
    await page.go('#leases');
    assert.match(await page.read('tr', MARKUP), new RegExp(`^${id}\\s+\\d+ min left of 60 min`));
    await page.clickInRow('', MARKUP, 'Revoke');
    await page.submit('Revoke lease');
    await page.gone('tr', MARKUP);
    assert.deepEqual(await contents(stage, '/ttl/'), { copy: 'up' });
  },

  async 'export and import use the format of etcdctl'(stage) {
    const { page, client, folder, url, hasAuth } = stage;
    await client.kv.put('/move/binary', Uint8Array.of(0xff, 0, 0xfe));
    await client.kv.put('/move/größe', '\ufeffa\r\nb');
    await client.kv.put('/move/leased', '', { ttlSeconds: 3600 });
    const before = await contents(stage, '/move/');
    await page.go('#keys?in=/move/');
    await page.click('button', 'Export');
    const download = await page.download('Export');
    const revision = /revision (\d+)/.exec(await page.read('.notice', 'Exported 3 keys'))?.[1];
    assert.equal(download.suggestedFilename(), `etcd-export-${revision}.jsonl`);
    const path = await download.path();
    const flags = [
      `--endpoints=${url}`,
      '--dial-timeout=60s',
      '--command-timeout=60s',
      ...(hasAuth ? [`--user=root:${PASSWORD}`] : []),
    ];
    const { stdout } = await promisify(execFile)(join(ROOT, 'bin', 'etcdctl'), [
      'export',
      '--prefix=/move/',
      `--rev=${revision}`,
      ...flags,
    ]);
    const withoutTtl = (text: string): string => text.replace(/"ttl":3\d{3}/, '');
    assert.equal(withoutTtl(readFileSync(path, 'utf8')), withoutTtl(stdout));

    await client.kv.delete({ prefix: '/move/' });
    await client.kv.put('/move/binary', 'changed');
    await page.click('button', 'Import');
    const preview = async (name: string, bytes: Buffer): Promise<void> => {
      writeFileSync(join(folder, name), bytes);
      await page.find('[type=file]').setInputFiles(join(folder, name));
      await page.submit('Preview');
    };
    await preview('truncated', Buffer.from(stdout.replace('{"count":3}\n', '')));
    await page.read('dialog .complaint', 'the export is truncated');
    await preview('whole', Buffer.from(`\ufeff${stdout}`, hasAuth ? 'utf16le' : 'utf8'));
    await page.read('dialog', '2 to create, 1 to update, 0 unchanged.');
    assert.deepEqual(await contents(stage, '/move/'), { binary: 'changed' });
    await page.submit('Import');
    await page.read('.notice', 'Imported 3 keys.');
    assert.deepEqual(await contents(stage, '/move/'), before);
    assert.ok((await client.kv.get('/move/leased'))?.lease);
  },

  async 'prefix delete and rollback write only what their preview showed'(stage) {
    const { page, client } = stage;
    for (const name of ['/a', `/${MARKUP}`, '0']) await client.kv.put(`/undo${name}`, 'old');
    await page.go('#keys?in=/undo/');
    await page.click('button', 'Delete prefix');
    await page.submit('Preview');
    await page.read('.preview', MARKUP);
    assert.deepEqual(await page.readAll('dialog :disabled'), ['Delete keys']);
    await client.kv.put('/undo/late', 'old');
    await page.submit('Delete keys', { confirmation: '/undo/' });
    await page.read('dialog .complaint', 'Nothing was deleted.');
    await page.click('[name=force]');
    await page.submit('Delete keys');
    const revision = /revision (\d+)/.exec(await page.read('.notice', 'Deleted 3 keys'))?.[1] ?? '';
    assert.deepEqual(await contents(stage, '/undo'), { 0: 'old' });

    await client.kv.put('/undo/new', 'new');
    await page.click('button', 'Roll back');
    await page.submit('Preview', { revision: '999999' });
    await page.read('dialog .complaint', 'This revision does not exist yet.');
    await page.submit('Preview', { revision });
    await page.read('dialog', '3 to create, 1 to delete');
    await page.click('.preview button', '/undo/a');
    await page.read('.preview ins', 'old');
    await page.assertAccessible();
    await client.kv.put('/undo/a', 'raced');
    await page.submit('Roll back');
    await page.read('dialog', 'Skipped 1 key that changed after the preview.');
    await page.read('.preview .badge', 'skipped');
    await page.click('dialog button', 'Close');
    assert.deepEqual(await contents(stage, '/undo/'), { a: 'raced', late: 'old', [MARKUP]: 'old' });
  },

  async 'rollback changes a key on a live lease only if that is selected'(stage) {
    const { page, client } = stage;
    const { revision } = await client.kv.put('/held/plain', 'old');
    await client.kv.put('/held/plain', 'new');
    await client.kv.put('/held/lock', 'mine', { lease: await client.grantLease(600) });
    await page.go('#keys?in=/held/');
    for (const isSelected of [false, true]) {
      await page.click('button', 'Roll back');
      await page.submit('Preview', { revision: String(revision) });
      await page.read('dialog .warning', 'Skipping 1 key on a live lease');
      if (isSelected) await page.click('[name=leased]');
      await page.submit('Roll back');
      await page.read('body', isSelected ? 'Rolled back 1 key.' : 'skipped 1 key on a live lease');
      assert.deepEqual(await contents(stage, '/held/'), {
        plain: 'old',
        ...(!isSelected && { lock: 'mine' }),
      });
    }
  },

  async 'Space drills down to the largest key'({ page, client }) {
    for (const size of [204_800, 102_400])
      await client.kv.put(`/big/${MARKUP}/blob`, 'x\n'.repeat(size / 2));
    await page.go('#space?in=/');
    assert.match(await page.read('[aria-label=Prefixes] tbody tr'), /^big\/\s+1\s+102 kB\s+205 kB/);
    await page.click('.treemap a', 'big/');
    await page.read('.breadcrumbs', MARKUP);
    const href = await page.find('[aria-label="Largest keys"] a').getAttribute('href');
    assert.ok(decodeURIComponent(String(href)).endsWith(`&key=/big/${MARKUP}/blob`));
  },
};
