// The small components that all pages are built from.

import type { ComponentChildren, ComponentProps, VNode } from 'preact';
import type { Tone } from '../data/cluster.js';
import { Cited } from './cited.js';
import { type Dialog, useApp } from './context.js';
import type { LiveState, Loaded } from './hooks.js';

interface Parent {
  readonly children?: ComponentChildren;
}

const LIVE_STATES: Readonly<Record<LiveState, readonly [Tone | undefined, string]>> = {
  Live: ['good', 'Changes appear as they happen.'],
  Polling: ['good', 'WebSockets do not reach the member, so changes are fetched every second.'],
  Connecting: [undefined, 'Starting the watch.'],
  Reconnecting: ['bad', 'The watch was interrupted. This view may be out of date.'],
  Throttled: [
    'warn',
    'Changes are too many or too large to follow, so this view reloads at intervals.',
  ],
  Stale: ['warn', 'The member has no leader, so its copy may be out of date.'],
  'Not live': [undefined, 'This view does not update by itself.'],
};

export function Button(props: ComponentProps<'button'>): VNode {
  return <button type="button" {...props} />;
}

/** A row of buttons, of which one is selected. */
export function Choice<Option extends string>({
  label,
  options,
  value,
  onChange,
}: {
  label: string;
  options: readonly Option[];
  value: Option;
  onChange: (option: Option) => void;
}): VNode {
  return (
    <fieldset class="choice" aria-label={label}>
      {options.map((option) => (
        <Button key={option} aria-pressed={option === value} onClick={() => onChange(option)}>
          {option}
        </Button>
      ))}
    </fieldset>
  );
}

/** A button that opens a dialog. */
export function Action({
  dialog,
  ...props
}: ComponentProps<'button'> & { dialog: () => Dialog }): VNode {
  const { open } = useApp();
  return <Button aria-haspopup="dialog" onClick={() => open(dialog())} {...props} />;
}

export function Badge({ tone, title, children }: Parent & { tone?: Tone; title?: string }): VNode {
  return (
    <span class={`badge ${tone ?? ''}`} title={title}>
      {children}
    </span>
  );
}

export function LiveBadge({ state }: { state: LiveState }): VNode {
  const [tone, title] = LIVE_STATES[state];
  return (
    <Badge tone={tone} title={title}>
      {state}
    </Badge>
  );
}

export function ErrorText({ children }: Parent): VNode | null {
  return children ? (
    <p class="complaint" role="alert">
      {typeof children === 'string' ? <Cited text={children} /> : children}
    </p>
  ) : null;
}

/** The error of a load, or a placeholder until its first result. */
export function Pending({ of }: { of: Loaded<unknown> }): VNode {
  const isFirst = of.value === undefined && of.error === '';
  return isFirst ? <p class="quiet loading">Loading…</p> : <ErrorText>{of.error}</ErrorText>;
}

export function Page({
  title,
  actions,
  children,
}: Parent & { title: ComponentChildren; actions?: ComponentChildren }): VNode {
  return (
    <div class="page">
      <header class="heading">
        <h2>{title}</h2>
        {actions}
      </header>
      {children}
    </div>
  );
}

export function Card({
  title,
  actions,
  children,
}: Parent & { title: string; actions?: ComponentChildren }): VNode {
  return (
    <section class="card" aria-label={title}>
      <header class="heading">
        <h3>{title}</h3>
        {actions}
      </header>
      {children}
    </section>
  );
}

export function Empty({ title, children }: Parent & { title: string }): VNode {
  return (
    <div class="empty">
      <strong>{title}</strong>
      <p>{children}</p>
    </div>
  );
}

/** `numeric` names the right-aligned columns. With `isStacked`, a narrow screen shows rows as blocks. */
export function Table({
  columns,
  numeric = [],
  isStacked,
  children,
}: Parent & {
  columns: readonly (string | false)[];
  numeric?: readonly string[];
  isStacked?: boolean;
}): VNode {
  const labels = Object.fromEntries(columns.map((name, i) => [`--label-${i + 1}`, `'${name}'`]));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <div class={isStacked ? 'table stacked' : 'table'} style={labels} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map(
              (name) =>
                name && (
                  <th
                    key={name}
                    scope="col"
                    class={[...numeric, 'Actions'].includes(name) ? 'number' : ''}
                  >
                    {name}
                  </th>
                ),
            )}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function Pre(props: ComponentProps<'pre'>): VNode {
  // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
  return <pre tabIndex={0} {...props} />;
}

/** With `isLimit`, the bar turns red when it is nearly full. */
export function Bar({ share, isLimit }: { share: number; isLimit?: boolean }): VNode {
  const width = `${100 * Math.min(1, share || 0)}%`;
  return (
    <div class={isLimit && share >= 0.8 ? 'bar full' : 'bar'}>
      <i style={{ width }} />
    </div>
  );
}

export function Tile({
  label,
  value,
  children,
}: Parent & { label: string; value: ComponentChildren }): VNode {
  return (
    <div class="tile">
      <dt>{label}</dt>
      <dd>
        <strong>{value}</strong>
        {children}
      </dd>
    </div>
  );
}

export function Field({
  label,
  hint,
  ...props
}: ComponentProps<'input'> & { label: string; hint?: string }): VNode {
  return (
    <label class={props.type === 'checkbox' ? 'field check' : 'field'}>
      <span>{label}</span>
      <input autocomplete="off" autocapitalize="off" spellcheck={false} {...props} />
      {hint && <small>{hint}</small>}
    </label>
  );
}

/** Each option is a value and its label. */
export function Select({
  label,
  name,
  options,
  onInput,
}: {
  label: string;
  onInput?: (value: string) => void;
  name: string;
  options: readonly (readonly [string, string])[];
}): VNode {
  return (
    <label class="field">
      <span>{label}</span>
      <select name={name} onInput={(event) => onInput?.(event.currentTarget.value)} required>
        {options.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

/** A granted role, permission or membership, with a button that revokes it. */
export function Chip({
  text,
  verb,
  dialog,
}: {
  text: string;
  verb: string;
  dialog: () => Dialog;
}): VNode {
  return (
    <span class="chip">
      {text}
      <Action aria-label={`${verb} ${text}`} title={verb} dialog={dialog}>
        ×
      </Action>
    </span>
  );
}
