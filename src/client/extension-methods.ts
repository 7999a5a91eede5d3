// The methods of the `etcdts.v1` services. Go etcd responds to them with Unimplemented.

import {
  decodeIncrementResponse,
  encodeIncrementRequest,
  newIncrementRequest,
} from '../wire/gen/etcdts.js';
import { ONCE, unary } from './method.js';

export const counterMethods = {
  increment: unary(
    '/etcdts.v1.Counter/Increment',
    newIncrementRequest,
    encodeIncrementRequest,
    decodeIncrementResponse,
    ONCE,
  ),
};
