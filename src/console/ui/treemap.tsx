// A treemap of two levels. The table beside it has the links of the first level for the keyboard.

import { type HierarchyRectangularNode, treemapSquarify } from 'd3-hierarchy';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Part, totalBytes } from '../data/usage.js';
import { keyText } from '../format/bytes.js';
import { countOf, sizeText } from '../format/quantities.js';
import { placeHash } from './place.js';

type Box = Pick<HierarchyRectangularNode<unknown>, 'x0' | 'y0' | 'x1' | 'y1'>;
type Cell = Box & { readonly part: Part };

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
  const [width, height] = size;
  const groups = width > 0 ? layOut(top, { x0: 0, y0: 0, x1: width, y1: height }) : [];
  return (
    <div ref={node} class="treemap">
      {groups.flatMap((group) => {
        const { part, x0, y0, x1, y1 } = group;
        const inside = {
          x0: x0 + PADDING,
          y0: y0 + HEADER_HEIGHT,
          x1: x1 - PADDING,
          y1: y1 - PADDING,
        };
        const cells = Math.min(x1 - x0, y1 - y0) < GROUP_SIZE_MIN ? [] : layOut(part, inside);
        return [
          rectangle(group, cells.length > 0 ? 'group' : 'whole'),
          ...cells.map((cell) => rectangle(cell, 'cell', part)),
        ];
      })}
    </div>
  );
}

function layOut({ parts }: Part, { x0, y0, x1, y1 }: Box): Cell[] {
  const children = parts.map((part) => ({ part, value: totalBytes(part), x0, y0, x1, y1 }));
  const value = children.reduce((sum, child) => sum + child.value, 0);
  // The tiling reads only these two fields, and sets the children's corners.
  treemapSquarify(
    { value, children } as unknown as HierarchyRectangularNode<unknown>,
    x0,
    y0,
    x1,
    y1,
  );
  return children;
}

function rectangle({ part, x0, x1, y0, y1 }: Cell, kind: string, parent?: Part): VNode {
  const bytes = totalBytes(part);
  const summary = sizeText(bytes) + (part.kind === 'key' ? '' : ` · ${countOf(part.keys, 'key')}`);
  const labelWidth = kind === 'group' ? CHARACTER_WIDTH * part.label.length + 12 : 0;
  const spareWidth = x1 - x0 - labelWidth - SIZE_WIDTH;
  const isInner = kind === 'cell';
  // The rest of a prefix is divided further on that prefix's own page.
  const href = partLink((part.kind === 'rest' && parent) || part);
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
