// A key or a prefix, with a tenant's name in place of the prefix that its keys are stored under.

import type { ComponentChildren } from 'preact';
import { keyText } from '../format/bytes.js';
import { keyLabel } from '../format/tenant-key.js';

/** `offset` leaves out the start of the name. */
export function KeyName({ name, offset }: { name: string; offset?: number }): ComponentChildren {
  const { tenant, text } = keyLabel(name, offset);
  if (tenant === undefined) return text;
  return (
    <>
      <span class="tenant" title={`Stored as ${keyText(name)}`}>
        tenant {tenant}
      </span>{' '}
      {text}
    </>
  );
}
