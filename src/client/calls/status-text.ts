// The status that a text stands for: etcd tells why it ends a watch in words only, in its own, or
// with Go's frame around them (`rpc error: code = PermissionDenied desc = …`).

import { Code, Errors, type StatusCode } from '../../base/errors.js';
import type { GrpcStatus } from '../../wire/grpc.js';

export function statusOfText(text: string): GrpcStatus {
  const framed = /^rpc error: code = (\w+) desc = (.*)$/s.exec(text);
  const message = framed?.[2] ?? text;
  const known = Object.values(Errors).find((error) => error.message === message);
  return { code: known?.code ?? codeNamed(framed?.[1]), message };
}

function codeNamed(name = ''): StatusCode {
  const found = Object.entries(Code).find(([key]) => key.toLowerCase() === name.toLowerCase());
  return found?.[1] ?? Code.unknown;
}
