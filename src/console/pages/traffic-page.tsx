// The Traffic page: the tables of `etcdctl top`.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  ClusterTraffic,
  GROUPINGS,
  SORTS,
  type Sort,
  type TextTable,
  type View,
} from '../../client/admin/traffic.js';
import type { TopResponse } from '../../wire/gen/etcdts.js';
import type { Member } from '../data/cluster.js';
import { explain, type Gateway, needsLogin } from '../data/gateway.js';
import { keyText, visible } from '../format/bytes.js';
import { countText, durationText, sizeText } from '../format/quantities.js';
import { useApp } from '../ui/context.js';
import { Button, Card, Choice, Empty, Page, Pending, Table, Tile } from '../ui/controls.js';
import { useLoad } from '../ui/hooks.js';

const WINDOWS: Readonly<Record<string, number>> = { '15 s': 15, '1 min': 60, '5 min': 300 };
const FORMATS = { name: visible, key: keyText, size: sizeText };
const POLL_MS = 3000;

export function TrafficPage(): VNode {
  if (useApp().session.isRoot) return <Traffic />;
  return (
    <Page title="Traffic">
      <Empty title="Traffic needs the root role">
        It shows the keys and addresses of all users.
      </Empty>
    </Page>
  );
}

async function readTraffic(
  gateway: Gateway,
  members: readonly Member[],
  seconds: number,
  signal: AbortSignal,
): Promise<ClusterTraffic> {
  const reports = members.map(async ({ id, label }) => ({
    name: label,
    report: await gateway
      .fetch<TopResponse>(`traffic?member=${id}&window=${seconds}`, signal)
      .catch((error) => (needsLogin(error) ? Promise.reject(error) : explain(error))),
  }));
  return new ClusterTraffic(await Promise.all(reports));
}

function Traffic(): VNode {
  const { gateway, monitor } = useApp();
  const [span, setSpan] = useState('1 min');
  const [isPaused, setPaused] = useState(false);
  const members = monitor.cluster?.members ?? [];
  const loaded = useLoad(
    (signal) => readTraffic(gateway, members, WINDOWS[span], signal),
    [span, members.length],
    isPaused ? undefined : POLL_MS,
  );
  const traffic = loaded.value;
  const actions = (
    <>
      <Choice label="Window" options={Object.keys(WINDOWS)} value={span} onChange={setSpan} />
      <Button onClick={() => setPaused(!isPaused)}>{isPaused ? 'Resume' : 'Pause'}</Button>
    </>
  );
  return (
    <Page title="Traffic" actions={actions}>
      <Pending of={loaded} />
      {traffic?.missing.map(({ member, error }) => (
        <p key={member} class="warning">
          No report from member {member}: {error}
        </p>
      ))}
      {traffic && traffic.reports.length > 0 && <Report traffic={traffic} />}
    </Page>
  );
}

function Report({ traffic }: { traffic: ClusterTraffic }): VNode {
  const [view, setView] = useState<View>('flows');
  const [sort, setSort] = useState<Sort>('share');
  const { total, seconds } = traffic;
  const mark = total.estimated ? '~' : '';
  const choices = (
    <div class="actions traffic-choices">
      By{' '}
      <Choice
        label="Group by"
        options={[...GROUPINGS, 'members']}
        value={view}
        onChange={setView}
      />
      Sort <Choice label="Sort by" options={SORTS} value={sort} onChange={setSort} />
    </div>
  );
  return (
    <>
      <dl class="tiles">
        <Tile label="Requests/s" value={mark + traffic.rateText(total.requests)} />
        <Tile label="Received/s" value={mark + sizeText(total.receivedBytes / seconds)} />
        <Tile label="Sent/s" value={mark + sizeText(total.sentBytes / seconds)} />
        <Tile label="Errors/s" value={mark + traffic.rateText(total.errors)} />
        <Tile label="Watch events/s" value={mark + traffic.rateText(total.events)} />
        <Tile label="Watchers" value={countText(traffic.watcherCount)} />
      </dl>
      <Card title="Load" actions={choices}>
        <Rows table={traffic.table(view, sort, FORMATS)} limit={10} />
        <p class="quiet">
          Averages over the last {durationText(1000 * seconds)}. Share is of all messages or of all
          bytes, whichever is larger. {traffic.notes().join(' ')}
        </p>
      </Card>
      <Card title="Watchers">
        <Rows table={traffic.table('watchers', sort, FORMATS)} limit={5} />
      </Card>
      <Card title="Slowest requests">
        <Rows table={traffic.table('slowest', sort, FORMATS)} limit={5} />
      </Card>
    </>
  );
}

function Rows({ table, limit }: { table: TextTable; limit: number }): VNode {
  const [isWhole, setWhole] = useState(false);
  const { columns, numberCount, rows } = table;
  if (rows.length === 0) return <p class="quiet">None.</p>;
  // A terminal needs the key last, where it can be cut. Here it wraps, so the names come first.
  const order = columns.map((_, at) => (at + numberCount) % columns.length);
  const classOf = (at: number): string =>
    at < numberCount ? 'number' : at === columns.length - 1 ? 'mono' : '';
  return (
    <div class="traffic">
      <Table
        columns={order.map((at) => columns[at])}
        numeric={columns.slice(0, numberCount)}
        isStacked
      >
        {(isWhole ? rows : rows.slice(0, limit)).map((row, rank) => (
          <tr key={rank}>
            {order.map((at) => (
              <td key={at} class={classOf(at)} style={{ '--label': `'${columns[at]}'` }}>
                {row[at]}
              </td>
            ))}
          </tr>
        ))}
      </Table>
      {rows.length > limit && (
        <Button onClick={() => setWhole(!isWhole)}>
          {isWhole ? 'Show fewer' : `Show ${rows.length - limit} more`}
        </Button>
      )}
    </div>
  );
}
