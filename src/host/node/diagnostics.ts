// The `diagnostics_channel` channels of the client library.

import { channel } from 'node:diagnostics_channel';

export interface DiagnosticsChannel {
  readonly hasSubscribers: boolean;
  publish(message: unknown): void;
}

export const callStartChannel: DiagnosticsChannel = channel('etcd-ts:call:start');
export const callEndChannel: DiagnosticsChannel = channel('etcd-ts:call:end');
export const connectionChannel: DiagnosticsChannel = channel('etcd-ts:connection');
