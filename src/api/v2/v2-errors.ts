// The errors of the v2 API. Source: etcd 3.5 server/etcdserver/api/v2error.

const ERRORS = {
  keyNotFound: [100, 404, 'Key not found'],
  testFailed: [101, 412, 'Compare failed'],
  notFile: [102, 403, 'Not a file'],
  notDirectory: [104, 400, 'Not a directory'],
  nodeExists: [105, 412, 'Key already exists'],
  rootReadOnly: [107, 400, 'Root is read only'],
  directoryNotEmpty: [108, 403, 'Directory not empty'],
  unauthorized: [110, 401, 'The request requires user authentication'],
  forbidden: [110, 403, 'The request is not allowed'],
  prevValueRequired: [201, 400, 'PrevValue is Required in POST form'],
  ttlNaN: [202, 400, 'The given TTL in POST form is not a number'],
  indexNaN: [203, 400, 'The given index in POST form is not a number'],
  invalidField: [209, 400, 'Invalid field'],
  invalidForm: [210, 400, 'Invalid POST form'],
  refreshValue: [211, 400, 'Value provided on refresh'],
  refreshTtlRequired: [212, 400, 'A TTL must be provided on refresh'],
  internal: [300, 500, 'Raft Internal Error'],
  // Go's client leaves a member after any 5xx status, and Patroni retries only after error 300 or 301.
  busy: [300, 429, 'Raft Internal Error'],
  unavailable: [300, 503, 'Raft Internal Error'],
  indexCleared: [401, 400, 'The event in requested index is outdated and cleared'],
} as const;

export class V2Error {
  readonly errorCode: number;
  readonly status: number;
  readonly message: string;
  /** A latin1 string. */
  readonly cause: string;

  constructor(name: keyof typeof ERRORS, cause: string) {
    [this.errorCode, this.status, this.message] = ERRORS[name];
    this.cause = cause;
  }
}
