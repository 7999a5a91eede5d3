// A treemap of two levels. The table beside it has the links of the first level for the keyboard.

import { type HierarchyRectangularNode, hierarchy, treemap } from 'd3-hierarchy';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Part, totalBytes } from '../data/usage.js';
import { keyText } from '../format/bytes.js';
import { countOf, sizeText } from '../format/quantities.js';
import { placeHash } from './place.js';

type Cell = HierarchyRectangularNode<Part>;

const HEADER_HEIGHT = 25;
const PADDING = 3;
/** A smaller rectangle does not show its parts. */
const GROUP_SIZE_MIN = 56;
/** Estimates in pixels, so that a number is left out instead of cut off. */
const CHARACTER_WIDTH = 8;
const SIZE_WIDTH = 70;
const KEY_COUNT_WIDTH = 90;

export function partLink({ kind, path }: Part): string {
  if (kind === 'key') return placeHash({ page: 'keys', prefix: '', key: path });
  return placeHash({ page: kind === 'prefix' ? 'space' : 'keys', prefix: path });
}

export function Treemap({ top }: { top: Part }): VNode {
  const node = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState<[number, number]>([0, 0]);
  useLayoutEffect(() => {
    const element = node.current;
    if (element === null) return undefined;
    const measure = (): void => setSize([element.clientWidth, element.clientHeight]);
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, []);
  const root = hierarchy(top, ({ parts }) => parts).sum((part) =>
    part.parts.length > 0 ? 0 : totalBytes(part),
  );
  const groups = treemap<Part>()
    .size(size)
    .round(true)
    .paddingOuter(({ depth }) => (depth === 0 ? 0 : PADDING))
    .paddingTop(({ depth }) => (depth === 0 ? 0 : HEADER_HEIGHT))(root).children;
  return (
    <div ref={node} class="treemap">
      {size[0] > 0 &&
        groups?.flatMap((group) => {
          const isLarge = Math.min(group.x1 - group.x0, group.y1 - group.y0) >= GROUP_SIZE_MIN;
          const cells = (isLarge && group.children) || [];
          return [
            rectangle(group, cells.length > 0 ? 'group' : 'whole'),
            ...cells.map((cell) => rectangle(cell, 'cell')),
          ];
        })}
    </div>
  );
}

function rectangle({ data: part, parent, x0, x1, y0, y1 }: Cell, kind: string): VNode {
  const bytes = totalBytes(part);
  const summary = sizeText(bytes) + (part.kind === 'key' ? '' : ` · ${countOf(part.keys, 'key')}`);
  const labelWidth = kind === 'group' ? CHARACTER_WIDTH * part.label.length + 12 : 0;
  const spareWidth = x1 - x0 - labelWidth - SIZE_WIDTH;
  const isInner = kind === 'cell';
  // The rest of a prefix is divided further on that prefix's own page.
  const href = partLink(isInner && part.kind === 'rest' && parent ? parent.data : part);
  const style = {
    left: `${x0}px`,
    top: `${y0}px`,
    width: `${x1 - x0}px`,
    height: `${y1 - y0}px`,
    '--live-share': `${(100 * part.live) / bytes}%`,
  };
  const title = `${keyText(part.path)}${part.kind === 'rest' ? ` ${part.label}` : ''} ${summary}`;
  return (
    <a key={kind + title} class={kind} href={href} title={title} style={style} tabIndex={-1}>
      {isInner ? <span>{part.label}</span> : <b>{part.label}</b>}
      {spareWidth > 0 && <small>{spareWidth > KEY_COUNT_WIDTH ? summary : sizeText(bytes)}</small>}
    </a>
  );
}
