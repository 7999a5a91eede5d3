// Warnings for the developer of an application: a process warning in Node.js, the console elsewhere.

const REMEMBERED_MAX = 1000;
const reported = new Set<string>();

export function warnOnce(message: string): void {
  if (reported.has(message) || reported.size >= REMEMBERED_MAX) return;
  reported.add(message);
  if (globalThis.process?.emitWarning === undefined) console.warn(message);
  else globalThis.process.emitWarning(message, 'EtcdWarning');
}
