// `npm run gen`: writes every generated source file and page.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/harness/oracles.js';
import { API_PAGE, apiPage } from './api-page.js';
import { generate } from './gen-proto.js';

for (const [file, text] of generate(ROOT))
  writeFileSync(join(ROOT, 'src', 'wire', 'gen', file), text);

// This imports the server, which may not load while its generated codecs are outdated.
const { generatedPages } = await import('./generated-pages.js');
for (const [path, text] of Object.entries(generatedPages())) writeFileSync(join(ROOT, path), text);

// Last, because it reads the types of the sources written above.
writeFileSync(API_PAGE, apiPage());
