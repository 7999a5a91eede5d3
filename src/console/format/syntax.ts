// Splits JSON or YAML into tokens for syntax colouring. This module is loaded on demand.

import type * as PrismModule from 'prismjs';
import 'prismjs/components/prism-core.js';
import 'prismjs/components/prism-json.js';
import 'prismjs/components/prism-yaml.js';

declare const Prism: typeof PrismModule;

export default function tokenize(text: string, language: string): PrismModule.TokenStream {
  return Prism.tokenize(text, Prism.languages[language]);
}
