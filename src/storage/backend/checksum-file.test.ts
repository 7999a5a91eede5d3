// Which parts of member/checksums a commit writes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { World } from '../../../test/doubles/backend-world.js';
import { silentLogger } from '../../base/log.js';
import { PageChecksums } from '../bolt/page-checksums.js';
import { ChecksumFile, readChecksumFile, savedLoggedIndex } from './checksum-file.js';

const PATH = '/data/checksums';
const PAGES = 32_768;

test('a commit writes the logged index and the blocks of its pages, and no others', () => {
  const { disk, time } = new World();
  const pages = new PageChecksums(4096, new Uint32Array(PAGES).fill(5));
  const file = new ChecksumFile(disk, silentLogger, PATH, pages, true);
  file.onCommit([{ page: 20_500, count: 1004 }], { loggedIndex: 9, logOwner: 1 });
  time.runUntil(() => false);
  const sums = readChecksumFile(disk, PATH, PAGES);
  const written = Array.from({ length: PAGES / 1024 }, (_, block) => block).filter(
    (block) => sums[block * 1024 + 2] === 5,
  );
  assert.deepEqual(written, [0, 20]);
  assert.equal(savedLoggedIndex(disk, PATH, 1n), 9);
});
