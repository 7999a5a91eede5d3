// A key or a prefix, with a tenant's name in place of the prefix that its keys are stored under.

import type { ComponentChildren } from 'preact';
import { keyText } from '../format/bytes.js';
import { keyLabel } from '../format/tenant-key.js';

interface KeyNameProps {
  readonly name: string;
  /** Leaves out the start of the name. */
  readonly offset?: number;
  /** Replaces the text after the tenant's name, for example with the same text marked up. */
  readonly children?: ComponentChildren;
}

export function KeyName({ name, offset, children }: KeyNameProps): ComponentChildren {
  const { tenant, text } = keyLabel(name, offset);
  if (tenant === undefined) return children ?? text;
  return (
    <>
      <span class="tenant" title={`Stored as ${keyText(name)}`}>
        tenant {tenant}
      </span>{' '}
      {children ?? text}
    </>
  );
}
