// Pages, their anchors and links, and the navigation.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { contentsOf } from './contents.js';
import { Manual } from './manual.js';
import { findSection, linksIn, parsePage, plainText } from './markdown.js';

const INDEX = `# Manual

Start with [the second page](a/two.md).

## Tasks

| Page | Contents |
|---|---|
| [First](a/one.md) | With [more](a/two.md#x), [again](a/one.md) and [a site](https://example.com) |

See the [changelog](../CHANGELOG.md).
`;

const manual = new Manual({
  texts: {
    'docs/README.md': INDEX,
    'docs/a/one.md': '# One',
    'docs/a/two.md': '# Page `two`',
    'CHANGELOG.md': '# Changelog',
    'examples/a_b_.mjs': '// ```\n# <b>\n',
  },
  images: { 'docs/images/a.png': 'manual-a.png' },
});

test("headings have GitHub's anchors", () => {
  const headings = ['`--a` & [b](c)', 'From 3.5 to 3.6?', "Größe's *a_b*", 'Same', 'Same'];
  const page = parsePage('a.md', `${headings.map((one) => `## ${one}\n`).join('')}~~~\n# no\n~~~`);
  assert.deepEqual(
    page.sections.map(({ anchor }) => anchor),
    ['--a--b', 'from-35-to-36', 'größes-a_b', 'same', 'same-1'],
  );
  assert.equal(findSection(page, 'From 3.5 to 3.6?'), page.sections[1]);
  assert.equal(findSection(page, 'same-1'), page.sections[4]);
  assert.equal(findSection(page, 'no'), undefined);
});

test('comments are hidden, and other HTML is text', () => {
  const markdown = 'a<!-- b --> <i>&lt;c `<!--&lt;-->`\n\n<!--\n```sh\n\n# d\n```\n-->\n\n<!-- e';
  const [{ blocks }, ...others] = parsePage('a.md', markdown).sections;
  assert.equal(plainText(blocks).trim(), 'a <i><c <!--&lt;-->');
  assert.deepEqual(others, []);
});

test('links lead to pages, folders, images and sites, but never to scripts', () => {
  const resolve = (href) => manual.resolve(manual.page('docs/a/one.md'), href);
  const page = (path, section = undefined) => ({ kind: 'page', path, section });
  assert.deepEqual(resolve('#x'), page('docs/a/one.md', 'x'));
  assert.deepEqual(resolve('./two.md#x'), page('docs/a/two.md', 'x'));
  assert.deepEqual(resolve('../../CHANGELOG.md'), page('CHANGELOG.md'));
  assert.deepEqual(resolve('../../examples/'), page('examples'));
  assert.deepEqual(resolve('../images/a.png'), { kind: 'image', url: 'manual-a.png' });
  assert.deepEqual(resolve('https://a.test/#b'), { kind: 'external', url: 'https://a.test/#b' });
  for (const href of ['three.md', 'javascript:alert(1)', 'data:,a', '//a.test', '/constructor'])
    assert.deepEqual(resolve(href), { kind: 'missing' }, href);
});

test('a folder lists its files, and a source file is one code block', () => {
  const folder = manual.page('examples');
  const [link] = linksIn(folder.sections[0].blocks);
  const { title, sections } = manual.page(manual.resolve(folder, link.href).path);
  assert.equal(title, 'examples/a_b_.mjs');
  const [{ lang, text }, ...others] = sections[0].blocks.filter(({ type }) => type !== 'space');
  assert.deepEqual([lang, text, others], ['mjs', '// ```\n# <b>', []]);
  assert.equal(manual.page('example'), undefined);
});

test('the navigation has each page of the index once, under its heading', () => {
  assert.deepEqual(contentsOf(manual), [
    {
      title: 'Tasks',
      entries: [
        { path: 'docs/a/one.md', label: 'First' },
        { path: 'docs/a/two.md', label: 'Page two' },
      ],
    },
    { title: 'About the project', entries: [{ path: 'CHANGELOG.md', label: 'Changelog' }] },
  ]);
});
