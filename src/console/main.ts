// The page itself: where the user is decides which part of it is seen.

import { AccessPage } from './pages/access-page.js';
import { keyText } from './format/bytes.js';
import { ChangesPage } from './pages/changes-page.js';
import { ClusterPage } from './pages/cluster-page.js';
import { type Content, draw, type Element, element } from './pages/element.js';
import { Gateway } from './data/gateway.js';
import { KeysPage } from './pages/keys-page.js';
import { LeasesPage } from './pages/leases-page.js';
import { Login } from './pages/login.js';
import type { Page, Surroundings } from './pages/page.js';
import { pastBar } from './pages/past-bar.js';
import { PAGES, parsePlace, type Place, placeHash } from './pages/place.js';
import { Pulse } from './pages/pulse.js';
import { countText } from './format/quantities.js';
import { type Question, questionView } from './pages/question.js';
import { RevisionTimes } from './data/revision-times.js';
import { Store } from './data/store.js';

const TITLES: Readonly<Record<Place['page'], string>> = {
  keys: 'Keys',
  changes: 'Changes',
  cluster: 'Cluster',
  leases: 'Leases',
  access: 'Access',
};

class Console implements Surroundings {
  readonly store = new Store(new Gateway());
  readonly times = new RevisionTimes(() => this.redraw());
  private readonly pulse = new Pulse(this.store.gateway, () => this.redraw());
  private readonly root: HTMLElement;
  private readonly pages: Readonly<Record<string, Page>>;
  private place: Place = parsePlace(location.hash);
  private isDrawing = false;
  private question: Question | undefined;
  /** The server wants to know who asks. */
  private login: Login | undefined;

  constructor(root: HTMLElement) {
    this.root = root;
    this.pages = {
      keys: new KeysPage(this),
      changes: new ChangesPage(this),
      cluster: new ClusterPage(this),
      leases: new LeasesPage(this),
      access: new AccessPage(this),
    };
    addEventListener('hashchange', () => this.arrive());
    addEventListener('keydown', (event) => this.press(event));
    this.arrive();
  }

  link(change: Partial<Place>): string {
    return placeHash({ ...this.place, ...change });
  }

  go(change: Partial<Place>, { isPassing } = { isPassing: false }): void {
    const hash = this.link(change);
    if (!isPassing) location.hash = hash;
    else {
      history.replaceState(null, '', hash);
      this.arrive();
    }
  }

  redraw(): void {
    if (this.isDrawing) return;
    this.isDrawing = true;
    // Everything that changes in this turn is drawn once.
    queueMicrotask(() => {
      this.isDrawing = false;
      const { question } = this;
      const close = (): void => {
        this.question = undefined;
        this.redraw();
      };
      const { at } = this.place;
      const parts = [this.head(), element('main', { key: 'main' }, this.view())];
      if (at !== undefined) parts.splice(1, 0, pastBar(this, at, this.pulse.revision));
      if (question !== undefined) parts.push(questionView(question, close));
      draw(this.root, parts);
    });
  }

  ask(question: Question): void {
    this.question = question;
    this.redraw();
  }

  askLogin(): void {
    const redraw = (): void => this.redraw();
    this.login ??= new Login(this.store.gateway, { redraw, onDone: () => this.enter() });
    this.redraw();
  }

  /** Somebody has logged in, or out: everything is looked at anew. */
  private enter(): void {
    this.login = undefined;
    void this.pulse.ask();
    this.page()?.leave();
    this.arrive();
  }

  private arrive(): void {
    const before = this.page();
    this.place = parsePlace(location.hash);
    const { key } = this.place;
    document.title = key === undefined ? `${TITLES[this.place.page]}, etcd` : keyText(key);
    const page = this.page();
    if (before !== page) before?.leave();
    page?.show(this.place);
    this.redraw();
  }

  private page(): Page | undefined {
    return this.pages[this.place.page];
  }

  private view(): Content {
    return this.login === undefined ? this.page()?.view() : this.login.view();
  }

  private head(): Element {
    const { page: current } = this.place;
    const links = PAGES.filter((page) => this.pages[page] !== undefined).map((page) =>
      element(
        'a',
        {
          href: this.link({ page, key: undefined, change: undefined }),
          'aria-current': page === current && 'page',
        },
        TITLES[page],
      ),
    );
    return element(
      'header',
      { class: 'top' },
      element(
        'a',
        { class: 'brand', href: '#keys' },
        element('img', { src: 'icon.svg', alt: 'etcd' }),
      ),
      element('nav', {}, links),
      this.pulse.view(this.link({ page: 'cluster', key: undefined, change: undefined })),
      this.pulse.revision > 0 && this.revision(),
      this.user(),
    );
  }

  private user(): Content {
    const { gateway } = this.store;
    const { login } = gateway;
    if (login === undefined) return undefined;
    const leave = (): void => {
      gateway.login = undefined;
      this.enter();
    };
    return element('button', { title: 'Log out', onclick: leave }, login.user);
  }

  private revision(): Element {
    const { revision } = this.pulse;
    const look = (): void => this.go({ at: revision, change: undefined });
    const attributes = { class: 'look-back', title: 'View an earlier revision', onclick: look };
    return element('button', attributes, `revision ${countText(revision)}`);
  }

  private press(event: KeyboardEvent): void {
    const isTyping = event.target instanceof HTMLElement && event.target.matches('input, textarea');
    if (event.key === 'Escape') {
      if (isTyping) event.target.blur();
      else document.querySelector<HTMLElement>('[data-close]')?.click();
    } else if (event.key === '/' && !isTyping) {
      document.querySelector<HTMLElement>('.search')?.focus();
      event.preventDefault();
    }
  }
}

const root = document.getElementById('console');
if (root !== null) new Console(root);
