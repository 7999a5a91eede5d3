// Finds the cause of a failed Azure request. Azure's own message blames the Authorization header for
// every rejected credential.

import type { Validity } from '../../object-store.js';
import type { Diagnosis, DriverError } from './store-driver.js';

export interface AzureError extends DriverError {
  readonly statusCode?: number;
  readonly details?: { readonly authenticationErrorDetail?: string };
}

const TOKEN = 'the SAS token in AZURE_STORAGE_SAS_TOKEN';

/** By Azure's error code. Others with status 403 are about the key, the clock or the firewall. */
const KINDS = new Map<string | undefined, Diagnosis['kind']>([
  ['BlobNotFound', 'missing'],
  ['AuthorizationPermissionMismatch', 'denied'],
  ['AuthorizationResourceTypeMismatch', 'denied'],
  ['BlobArchived', 'offline'],
  ['BlobBeingRehydrated', 'offline'],
]);

/** `token` is the validity of the SAS token in use. */
export function diagnoseAzure(
  error: AzureError,
  token: Validity | undefined,
  nowMs: number,
): Diagnosis {
  const { code, statusCode } = error;
  const kind = KINDS.get(code) ?? 'other';
  const isRejected = statusCode === 403 && kind === 'other';
  const text = (isRejected && token && untimelyText(token, nowMs)) || textOf(error);
  const status = statusCode ? ` (${code ? `${code}, ` : ''}HTTP ${statusCode})` : '';
  return { cause: `${text}${status}`, kind };
}

function untimelyText({ startMs, endMs }: Validity, nowMs: number): string | undefined {
  if (nowMs >= endMs) return `${TOKEN} expired at ${new Date(endMs).toISOString()}; replace it`;
  if (nowMs >= startMs) return undefined;
  return `${TOKEN} is not valid before ${new Date(startMs).toISOString()}`;
}

/** Further lines and sentences have the request ID or the signed request. Quotes have a signature. */
function textOf({ message, code, details }: AzureError): string {
  const detail = details?.authenticationErrorDetail?.split(/\n|\. /)[0].replace(/ '[^']*'/g, '');
  return detail || message.split('\n')[0].trim() || code || 'the request failed';
}
