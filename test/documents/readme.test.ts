// The README's examples work, and print what it shows.

import { test } from 'node:test';
import { runPages, skip } from './page-tests.js';

test('README.md', { skip }, () => runPages(['README.md']));
