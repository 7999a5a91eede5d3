// Finds the packed manual (tools/build/build-manual.mjs). Unlike the console's other files it is not
// inlined into a bundle, so that it costs neither start time nor memory until it is requested.

import { readFileSync } from 'node:fs';

const NAME = 'manual.pack';

/** An asset of a standalone executable, or else the file beside the bundle. */
export function readManualPack(): Uint8Array | Error {
  // An application's bundler moves the embedded server away from the file.
  const bundleUrl: string | undefined = import.meta.url;
  if (bundleUrl === undefined) return new Error('the application has bundled etcd-ts without it');
  try {
    const sea = process.getBuiltinModule?.('node:sea');
    // The declared type of the asset also allows a string, which Node never returns.
    if (sea?.isSea()) return new Uint8Array(sea.getRawAsset(NAME) as ArrayBuffer);
    return readFileSync(new URL(NAME, bundleUrl));
  } catch (error) {
    // The client is unauthenticated, so the message has no path.
    const { code } = error as NodeJS.ErrnoException;
    return new Error(`cannot read dist/bin/${NAME} (${code}); check the member's installation`);
  }
}
