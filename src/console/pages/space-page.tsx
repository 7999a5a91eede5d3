// The Space page: `etcdctl du` as a treemap that drills down by prefix, with the largest keys.

import { hierarchy, treemap } from 'd3-hierarchy';
import type { VNode } from 'preact';
import { type Gateway, isUnsupported } from '../data/gateway.js';
import { keyText } from '../format/bytes.js';
import { countOf, countText, sizeText } from '../format/quantities.js';
import { useApp } from '../ui/context.js';
import { Button, Card, Empty, Page, Pending, Table, Tile } from '../ui/controls.js';
import { useLoad } from '../ui/hooks.js';
import { placeHash } from '../ui/place.js';

type Fields = Readonly<Partial<Record<string, string>>>;

interface UsageMessage {
  readonly total?: Fields;
  readonly prefixes?: readonly Fields[];
  readonly largest_keys?: readonly Fields[];
  readonly more?: boolean;
  readonly incomplete?: boolean;
}

interface Part {
  readonly label: string;
  readonly href: string;
  readonly keys: number;
  readonly live: number;
  readonly history: number;
}

interface Usage {
  /** The requested prefix, extended while it has only one subdirectory. */
  readonly prefix: string;
  readonly total: Part;
  readonly parts: readonly Part[];
  readonly largest: readonly { readonly key: string; readonly bytes: number }[];
  readonly isIncomplete: boolean;
}

const PREFIXES_MAX = 50;
/** Each level takes a scan. Two lead from the root to the contents of /registry/. */
const SKIPPED_LEVELS_MAX = 2;
const LARGEST_KEYS = 15;
/** The layout's size, close to the usual size in pixels. */
const MAP_WIDTH = 1200;
const MAP_HEIGHT = 280;

const bytesOf = ({ live, history }: Part): number => live + history;

async function readUsage(
  gateway: Gateway,
  prefix: string,
  signal: AbortSignal,
  skipsLeft = SKIPPED_LEVELS_MAX,
): Promise<Usage> {
  const request = { prefix: btoa(prefix), depth: 1, limit: PREFIXES_MAX, top: LARGEST_KEYS };
  const message = await gateway
    .callAt<UsageMessage>(undefined, 'usage/keys', request, signal)
    .catch((error) => {
      throw isUnsupported(error)
        ? new Error('This page needs an etcd-ts member. Use etcdctl du.')
        : error;
    });
  const partOf = (fields: Fields = {}): Part => ({
    label: keyText(atob(fields.prefix ?? '').slice(prefix.lastIndexOf('/') + 1)),
    href: placeHash({ page: 'space', prefix: atob(fields.prefix ?? '') }),
    keys: Number(fields.keys ?? 0),
    live: Number(fields.live_bytes ?? 0),
    history: Number(fields.history_bytes ?? 0),
  });
  const total = partOf(message.total);
  const parts = (message.prefixes ?? []).map(partOf);
  if (parts.length === 1 && bytesOf(parts[0]) === bytesOf(total) && skipsLeft > 0) {
    return readUsage(gateway, atob(message.prefixes?.[0].prefix ?? ''), signal, skipsLeft - 1);
  }
  const remaining = (field: 'keys' | 'live' | 'history'): number =>
    parts.reduce((left, part) => left - part[field], total[field]);
  const rest = {
    label: message.more ? '(everything else)' : '(keys at this level)',
    href: placeHash({ page: 'keys', prefix }),
    keys: remaining('keys'),
    live: remaining('live'),
    history: remaining('history'),
  };
  return {
    prefix,
    total,
    parts: [...parts, rest]
      .filter((part) => bytesOf(part) > 0)
      .sort((a, b) => bytesOf(b) - bytesOf(a)),
    largest: (message.largest_keys ?? []).map(({ key = '', live_bytes }) => ({
      key: atob(key),
      bytes: Number(live_bytes),
    })),
    isIncomplete: message.incomplete === true,
  };
}

export function SpacePage(): VNode {
  const { prefix } = useApp().place;
  return <PrefixUsage key={prefix} requested={prefix} />;
}

function PrefixUsage({ requested }: { requested: string }): VNode {
  const { gateway, link } = useApp();
  const usage = useLoad((signal) => readUsage(gateway, requested, signal), []);
  const prefix = usage.value?.prefix ?? requested;
  const title = (
    <span class="breadcrumbs">
      <a href={link({ prefix: '' })}>All keys</a>
      {Array.from(prefix.matchAll(/[^/]*\/|[^/]+/g), ({ 0: name, index }) => (
        <a key={index} href={link({ prefix: prefix.slice(0, index) + name })}>
          {keyText(name)}
        </a>
      ))}
    </span>
  );
  const actions = (
    <>
      <a class="button" href={placeHash({ page: 'keys', prefix })}>
        Browse keys
      </a>
      <Button disabled={usage.isBusy} onClick={usage.reload}>
        Refresh
      </Button>
    </>
  );
  return (
    <Page title={title} actions={actions}>
      <Pending of={usage} />
      {usage.value && <UsageView usage={usage.value} />}
    </Page>
  );
}

function UsageView({ usage }: { usage: Usage }): VNode {
  const { prefix, total, parts, largest, isIncomplete } = usage;
  const { monitor, session } = useApp();
  const status = monitor.cluster?.local?.status;
  if (parts.length === 0)
    return (
      <Empty title="Nothing uses space here">
        There are no keys and no history under this prefix.
      </Empty>
    );
  const legend = (
    <>
      <span class="legend live">Live</span>
      <span class="legend old">History</span>
    </>
  );
  return (
    <>
      <dl class="tiles">
        <Tile label="Keys" value={countText(total.keys)}>
          {session.isRoot ? 'Under this prefix' : 'That you may read'}
        </Tile>
        <Tile label="Live" value={sizeText(total.live)}>
          Current keys and values
        </Tile>
        <Tile label="History" value={sizeText(total.history)}>
          Reclaimable by compaction
        </Tile>
        {status && (
          <Tile label="Database file" value={sizeText(status.dbSize)}>
            {sizeText(status.dbSize - status.dbSizeInUse)} reclaimable
          </Tile>
        )}
      </dl>
      {isIncomplete && (
        <p class="warning">
          There are too many prefixes at this level to rank them all, so large ones may be missing.
        </p>
      )}
      <Card title="Space by prefix" actions={legend}>
        <Treemap total={total} parts={parts} />
      </Card>
      <div class="columns">
        <Card title="Prefixes">
          <Table
            columns={['Prefix', 'Keys', 'Live', 'History', 'Share']}
            numeric={['Keys', 'Live', 'History', 'Share']}
          >
            {parts.map((part) => (
              <tr key={part.href}>
                <td>
                  <a class="mono" href={part.href}>
                    {part.label}
                  </a>
                </td>
                <td class="number">{countText(part.keys)}</td>
                <td class="number">{sizeText(part.live)}</td>
                <td class="number">{sizeText(part.history)}</td>
                <td class="number">{((100 * bytesOf(part)) / bytesOf(total)).toFixed(1)}%</td>
              </tr>
            ))}
          </Table>
        </Card>
        <Card title="Largest keys">
          <Table columns={['Key', 'Size']} numeric={['Size']}>
            {largest.map(({ key, bytes }) => (
              <tr key={key}>
                <td>
                  <a class="mono" href={placeHash({ page: 'keys', prefix, key })}>
                    {keyText(key)}
                  </a>
                </td>
                <td class="number">{sizeText(bytes)}</td>
              </tr>
            ))}
          </Table>
        </Card>
      </div>
    </>
  );
}

function Treemap({ total, parts }: Pick<Usage, 'total' | 'parts'>): VNode {
  const root = hierarchy(total, (part) => (part === total ? parts : undefined)).sum((part) =>
    part === total ? 0 : bytesOf(part),
  );
  const cells = treemap<Part>().size([MAP_WIDTH, MAP_HEIGHT])(root).leaves();
  const percent = (share: number): string => `${100 * share}%`;
  return (
    <div class="treemap">
      {cells.map(({ data: part, x0, x1, y0, y1 }) => {
        const summary = `${sizeText(bytesOf(part))} · ${countOf(part.keys, 'key')}`;
        const style = {
          left: percent(x0 / MAP_WIDTH),
          top: percent(y0 / MAP_HEIGHT),
          width: percent((x1 - x0) / MAP_WIDTH),
          height: percent((y1 - y0) / MAP_HEIGHT),
          '--live-share': percent(part.live / bytesOf(part)),
        };
        // The table has the same links for the keyboard.
        return (
          <a
            key={part.href}
            href={part.href}
            title={`${part.label} ${summary}`}
            style={style}
            tabIndex={-1}
          >
            <b>{part.label}</b>
            <span>{summary}</span>
          </a>
        );
      })}
    </div>
  );
}
