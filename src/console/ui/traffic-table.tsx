// A table of `etcdctl top`, with a bar and a trend for each row, and links to its keys.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { TextRow, TextTable } from '../../client/admin/traffic.js';
import { Bar, Button, Table } from './controls.js';
import { placeHash } from './place.js';

interface TrafficTableProps {
  /** Of successive reports. The last one is shown. */
  readonly tables: readonly TextTable[];
  readonly limit: number;
  readonly hasTrend?: boolean;
}

export function TrafficTable({ tables, limit, hasTrend = false }: TrafficTableProps): VNode {
  const [isWhole, setWhole] = useState(false);
  const { columns, numberCount, rows } = tables[tables.length - 1];
  if (rows.length === 0) return <p class="quiet">None.</p>;
  const largest = Math.max(...rows.map(({ value }) => value));
  // A terminal needs the key last, where it can be cut. Here it wraps, so the names come first.
  const indexes = [...columns.keys()];
  const [numbers, names] = [indexes.slice(0, numberCount), indexes.slice(numberCount)];
  const labelOf = (text: string): Record<string, string> => ({ '--label': `'${text}'` });
  const cellOf = (row: TextRow, at: number): VNode => {
    const isLast = at === columns.length - 1;
    const href = isLast ? linkOf(row) : undefined;
    return (
      <td
        key={at}
        class={at < numberCount ? 'number' : isLast ? 'mono' : ''}
        style={labelOf(columns[at])}
      >
        {href ? <a href={href}>{row.cells[at]}</a> : row.cells[at]}
      </td>
    );
  };
  return (
    <div class="traffic">
      <Table
        columns={[
          ...columns.slice(numberCount),
          hasTrend && 'Trend',
          'Relative',
          ...columns.slice(0, numberCount),
        ]}
        numeric={columns.slice(0, numberCount)}
        isStacked
      >
        {(isWhole ? rows : rows.slice(0, limit)).map((row) => (
          <tr key={row.id}>
            {names.map((at) => cellOf(row, at))}
            {hasTrend && (
              <td style={labelOf('Trend')}>
                <Trend tables={tables} id={row.id} />
              </td>
            )}
            <td style={labelOf('Relative')}>
              <Bar share={row.value / largest} />
            </td>
            {numbers.map((at) => cellOf(row, at))}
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

/** A range links to the directory in which it starts. */
function linkOf({ subject }: TextRow): string | undefined {
  if (!subject?.scope) return undefined;
  const { key, scope } = subject;
  const directory = key.slice(0, key.lastIndexOf('/') + 1);
  const prefix = scope === 'key' || scope === 'range' ? directory : key;
  return placeHash({ page: 'keys', prefix, key: scope === 'key' ? key : undefined });
}

function Trend({ tables, id }: { tables: readonly TextTable[]; id: string }): VNode {
  const values = tables.map(({ rows }) => rows.find((row) => row.id === id)?.value ?? 0);
  if (values.length === 1) values.push(values[0]);
  const highest = Math.max(...values) || 1;
  const points = values.map((value, i) => [
    (60 * i) / (values.length - 1),
    16 - (16 * value) / highest,
  ]);
  return (
    <svg viewBox="0 0 60 16" aria-hidden="true">
      <polyline points={points.join(' ')} />
    </svg>
  );
}
