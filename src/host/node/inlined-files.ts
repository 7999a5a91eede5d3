// Files that the build inlines into the server's bundles (tools/build/build-bundles.mjs). A standalone
// executable, or an application that bundles the embedded server, has no files next to its code.

declare const INLINED_CONSOLE: Readonly<Record<string, string>> | undefined;
declare const INLINED_PASSWORD_WORKER: string | undefined;

/** The web console's files by name. Empty outside a bundle. */
export function consoleFiles(): Readonly<Record<string, string>> {
  return typeof INLINED_CONSOLE === 'undefined' ? {} : INLINED_CONSOLE;
}

/** The password worker as one script. Undefined where the worker is loaded from its file. */
export function passwordWorkerScript(): string | undefined {
  return typeof INLINED_PASSWORD_WORKER === 'undefined' ? undefined : INLINED_PASSWORD_WORKER;
}
