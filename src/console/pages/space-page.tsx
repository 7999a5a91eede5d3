// The Space page: `etcdctl du` as a treemap that drills down by prefix, with the largest keys.

import type { VNode } from 'preact';
import { readUsage, totalBytes, type Usage } from '../data/usage.js';
import { countText, sizeText } from '../format/quantities.js';
import { useApp } from '../ui/context.js';
import { Button, Card, Empty, Page, Pending, Table, Tile } from '../ui/controls.js';
import { useLoad } from '../ui/hooks.js';
import { KeyName } from '../ui/key-name.js';
import { placeHash } from '../ui/place.js';
import { partLink, Treemap } from '../ui/treemap.js';

const LARGEST_KEYS = 15;

export function SpacePage(): VNode {
  const { prefix, isExact = false } = useApp().place;
  return <PrefixUsage key={`${isExact} ${prefix}`} requested={prefix} isExact={isExact} />;
}

function PrefixUsage({ requested, isExact }: { requested: string; isExact: boolean }): VNode {
  const { gateway, link } = useApp();
  const usage = useLoad((signal) => readUsage(gateway, { prefix: requested, isExact }, signal), []);
  const prefix = usage.value?.top.path ?? requested;
  const title = (
    <span class="breadcrumbs">
      <a href={link({ prefix: '', isExact: true })}>All keys</a>
      {Array.from(prefix.matchAll(/^\/[^/]+\/|[^/]*\/|[^/]+/g), ({ 0: name, index }) => (
        <a key={index} href={link({ prefix: prefix.slice(0, index) + name, isExact: true })}>
          <KeyName name={prefix.slice(0, index) + name} offset={index} />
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
  const { top: total, outsideBytes, largest, isIncomplete } = usage;
  const { path: prefix, parts } = total;
  const { monitor, session, link } = useApp();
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
        <Treemap top={total} />
        {outsideBytes > 0 && (
          <p class="quiet">
            Another {sizeText(outsideBytes)} is outside <KeyName name={prefix} />.{' '}
            <a href={link({ isExact: true })}>Show all keys</a>
          </p>
        )}
      </Card>
      <div class="columns">
        <Card title="Prefixes">
          <Table
            columns={['Prefix', 'Keys', 'Live', 'History', 'Share']}
            numeric={['Keys', 'Live', 'History', 'Share']}
          >
            {parts.map((part) => (
              <tr key={partLink(part)}>
                <td>
                  <a class="mono" href={partLink(part)}>
                    {part.label}
                  </a>
                </td>
                <td class="number">{countText(part.keys)}</td>
                <td class="number">{sizeText(part.live)}</td>
                <td class="number">{sizeText(part.history)}</td>
                <td class="number">{((100 * totalBytes(part)) / totalBytes(total)).toFixed(1)}%</td>
              </tr>
            ))}
          </Table>
        </Card>
        <Card title="Largest keys">
          <Table columns={['Key', 'Live', 'History']} numeric={['Live', 'History']}>
            {largest.slice(0, LARGEST_KEYS).map(({ path: key, live, history }) => (
              <tr key={key}>
                <td>
                  <a class="mono" href={placeHash({ page: 'keys', prefix, key })}>
                    <KeyName name={key} />
                  </a>
                </td>
                <td class="number">{sizeText(live)}</td>
                <td class="number">{sizeText(history)}</td>
              </tr>
            ))}
          </Table>
        </Card>
      </div>
    </>
  );
}
