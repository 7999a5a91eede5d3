// Finds out whether authentication is enabled, also for a caller who may not ask.

import { type Client, EtcdError } from '../../client/client.js';

export async function isAuthEnabled(
  client: Client,
  limit: { readonly timeoutMs: number },
): Promise<boolean> {
  try {
    return (await client.rpc.auth.authStatus({}, limit)).enabled;
  } catch (error) {
    if (error instanceof EtcdError && isDenied(error)) return true;
    throw error;
  }
}

export function isDenied({ reason }: EtcdError): boolean {
  return reason === 'userEmpty' || reason === 'userNotFound' || reason === 'permissionDenied';
}
