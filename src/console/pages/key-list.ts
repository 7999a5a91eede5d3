// The list of keys below a prefix: a tree with the beginnings of values, which follows what happens
// where that is little work.

import { keyText } from '../format/bytes.js';
import { type Content, type Element, element } from './element.js';
import { follow } from '../data/following.js';
import { isDenied } from '../data/gateway.js';
import { KeyTree } from '../data/key-tree.js';
import { Loading, type Surroundings } from './page.js';
import { Previews } from '../data/previews.js';
import { countOf } from '../format/quantities.js';
import { type Right, rangeText, rightsOfRole, rolesOfUser } from '../data/rights.js';
import { rangeOfPrefix } from '../data/store.js';
import { treeView } from './tree-view.js';

const LIVE_KEYS_MAX = 500;
/** However often keys change, the list is read no faster. */
const REFRESH_PAUSE_MS = 500;

export class KeyList {
  private readonly surroundings: Surroundings;
  private readonly reading: Loading;
  private readonly looking: Loading;
  private tree: KeyTree | undefined;
  /** Seen until the new one is read. */
  private formerTree: KeyTree | undefined;
  private previews: Previews | undefined;
  /** What may be read, where not all may; undefined: all may, or it is not known. */
  private starts: readonly Right[] | undefined;
  /** The tree whose keys are followed. */
  private followed: KeyTree | undefined;
  private unfollow = (): void => undefined;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.reading = new Loading(surroundings);
    this.looking = new Loading(surroundings);
  }

  show(prefix: string, at: number | undefined): void {
    if (this.tree?.prefix === prefix && this.tree.at === at) return;
    const { store } = this.surroundings;
    this.rest();
    if (this.tree?.top !== undefined) this.formerTree = this.tree;
    this.tree = new KeyTree(store, prefix, at);
    this.previews = new Previews(store, at);
    this.refresh();
  }

  leave(): void {
    this.rest();
    this.reading.stop();
    this.looking.stop();
    this.tree = this.formerTree = undefined;
  }

  refresh(): void {
    this.read((tree, signal) => tree.load(signal));
  }

  /** The prefix that all keys here have in common. */
  get top(): string {
    return this.tree?.top?.prefix ?? '';
  }

  private read(work: (tree: KeyTree, signal: AbortSignal) => Promise<void>): void {
    const { tree } = this;
    if (tree === undefined) return;
    this.starts = undefined;
    this.reading.start(async (signal) => {
      try {
        await work(tree, signal);
      } catch (error) {
        if (isDenied(error)) this.starts = await this.readableRanges(signal);
        throw error;
      }
      this.look(tree);
      this.follow(tree);
    });
  }

  /** Whoever may not read all keys begins where he may. */
  private async readableRanges(signal: AbortSignal): Promise<readonly Right[]> {
    const { gateway } = this.surroundings.store;
    const roles = await rolesOfUser(gateway, gateway.login?.user ?? '', signal);
    const rights = await Promise.all(roles.map((role) => rightsOfRole(gateway, role, signal)));
    return rights.flat().filter(({ mayRead }) => mayRead);
  }

  /** At the values of what is listed. */
  private look(tree: KeyTree): void {
    const { previews, surroundings } = this;
    const listed = tree.rows().flatMap((row) => (row.kind === 'key' ? [row.keyValue] : []));
    const onMore = (): void => surroundings.redraw();
    this.looking.start(async (signal) => previews?.load(listed, { signal, onMore }));
  }

  private follow(tree: KeyTree): void {
    const { top, at, prefix, revision } = tree;
    const isSmall = top !== undefined && top.count <= LIVE_KEYS_MAX;
    if (this.followed === tree || at !== undefined || !isSmall) return;
    this.followed = tree;
    const options = { ...rangeOfPrefix(prefix), startRevision: revision + 1 };
    this.unfollow = follow(this.surroundings.store.gateway, options, {
      onChanges: () => {
        this.timer ??= setTimeout(() => {
          this.timer = undefined;
          this.refresh();
        }, REFRESH_PAUSE_MS);
      },
    });
  }

  private rest(): void {
    this.unfollow();
    this.followed = undefined;
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  // ------------------------------------------------------------------------------------------ view

  private get shownTree(): KeyTree | undefined {
    return this.tree?.top === undefined && this.reading.isBusy ? this.formerTree : this.tree;
  }

  summary(): Content {
    const { reading, followed, tree } = this;
    const { top } = this.shownTree ?? {};
    if (reading.complaint !== '') return reading.complaint;
    if (top === undefined) return reading.isBusy ? 'Reading …' : '';
    const where = top.prefix === '' ? '' : ` under ${keyText(top.prefix)}`;
    const again = (): void => {
      this.refresh();
      this.surroundings.redraw();
    };
    const isStill = followed === undefined && tree?.at === undefined;
    return [
      `${countOf(top.count, 'key')}${where}`,
      isStill && element('button', { class: 'link', key: 'again', onclick: again }, 'Refresh'),
    ];
  }

  /** `chosen`: the key that is looked at. */
  view(chosen: string | undefined): Content {
    const { surroundings } = this;
    const tree = treeView(this.shownTree?.rows() ?? [], {
      chosen,
      link: (key) => surroundings.link({ key, change: undefined }),
      previewOf: ({ keyValue }) => this.previews?.of(keyValue),
      onMore: ({ level }) => this.read((_, signal) => level.load(signal)),
      onToggle: ({ id, isOpen }) => {
        if (isOpen) this.tree?.closeFolder(id);
        else this.read((own, signal) => own.openFolder(id, signal));
        surroundings.redraw();
      },
    });
    return [this.starts !== undefined && startsView(this.starts, surroundings), tree];
  }
}

function startsView(starts: readonly Right[], surroundings: Surroundings): Element {
  const links = starts.map((right) => {
    const place = right.end === '' ? { key: right.key } : { prefix: right.key };
    const href = surroundings.link(place);
    return element('li', {}, element('a', { href }, rangeText(right)));
  });
  const words =
    starts.length > 0
      ? 'You have read permission for'
      : 'Your roles have no read permission. Ask a user with the root role to grant one.';
  return element('ul', { class: 'starts', key: 'starts' }, words, links);
}
