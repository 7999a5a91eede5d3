// Recognizes errors of any realm. Under Jest the libraries run in a sandbox whose `Error` is not the one
// that Node's own modules throw, so `instanceof` fails for those.

export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}
