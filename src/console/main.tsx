// The application: its state, the frame around the pages, and the global keyboard shortcuts.

import { type ComponentChildren, render, type VNode } from 'preact';
import { useErrorBoundary, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { Gateway, storage } from './data/gateway.js';
import { identityOf, identityText } from './data/identity.js';
import { Monitor } from './data/monitor.js';
import { RevisionTimes } from './data/revision-times.js';
import { Store } from './data/store.js';
import { keyText } from './format/bytes.js';
import { AccessPage } from './pages/access/access-page.js';
import { ChangesPage } from './pages/changes-page.js';
import { ClusterPage } from './pages/cluster/cluster-page.js';
import { OverviewPage } from './pages/cluster/overview-page.js';
import { Banners, Header, titleOf } from './pages/frame.js';
import { KeysPage } from './pages/keys/keys-page.js';
import { LeasesPage } from './pages/leases-page.js';
import { Login } from './pages/login.js';
import { ManualPage, useManual } from './pages/manual.js';
import { ServicesPage } from './pages/services/services-page.js';
import { SpacePage } from './pages/space-page.js';
import { TrafficPage } from './pages/traffic-page.js';
import { AppContext, type Dialog, type Notice } from './ui/context.js';
import { Button, Empty } from './ui/controls.js';
import { DialogView } from './ui/dialog.js';
import { useVersion } from './ui/hooks.js';
import type { Page } from './ui/place.js';
import { useRouter } from './ui/router.js';

const PAGE_VIEWS: Readonly<Record<Exclude<Page, 'manual'>, () => ComponentChildren>> = {
  overview: OverviewPage,
  keys: KeysPage,
  changes: ChangesPage,
  space: SpacePage,
  services: ServicesPage,
  leases: LeasesPage,
  traffic: TrafficPage,
  cluster: ClusterPage,
  access: AccessPage,
};
const THEME_ITEM = 'etcd theme';
const RESTORED = 'The cluster was restored or replaced, so this page was reloaded.';
const NOTICE_MS = 12_000;

function Console(): VNode {
  const [, redraw] = useVersion();
  const services = useMemo(() => {
    const gateway = new Gateway();
    const store = new Store(gateway);
    return {
      gateway,
      store,
      times: new RevisionTimes(redraw),
      monitor: new Monitor(store, redraw),
    };
  }, []);
  const { gateway, monitor } = services;
  const { session, isLoginRequired, restores } = monitor;
  const [theme, toggleTheme] = useTheme();
  const [notice, notify] = useState<Notice>('');
  const { text, undo } = typeof notice === 'string' ? { text: notice, undo: undefined } : notice;
  const [dialog, setDialog] = useState<Dialog | undefined>(undefined);
  const open = (next: Dialog): void => {
    if (undo === undefined) notify('');
    setDialog(next);
  };
  const router = useRouter(session?.isRoot === false ? 'keys' : 'overview', open);
  const { page, key } = router.place;
  const isManual = page === 'manual';
  const manual = useManual(isManual);
  const titlePrefix = `${identityText(identityOf(monitor.cluster, location))} · `;

  useLayoutEffect(() => {
    // The manual names the page that it shows.
    if (isManual && manual.view) return;
    document.title = titlePrefix + (key === undefined ? `${titleOf(page)}, etcd-ts` : keyText(key));
  }, [page, key, titlePrefix]);
  useLayoutEffect(() => setDialog(undefined), [page, isLoginRequired, restores]);
  useLayoutEffect(() => notify(''), [session?.user]);
  useLayoutEffect(() => notify(restores ? RESTORED : ''), [restores]);
  useLayoutEffect(() => {
    if (undo !== undefined) return undefined;
    const timer = setTimeout(() => notify(''), NOTICE_MS);
    return () => clearTimeout(timer);
  }, [notice]);

  return (
    <AppContext.Provider
      value={session && { ...services, ...router, session, theme, open, notify }}
    >
      <Header
        monitor={monitor}
        router={router}
        open={open}
        theme={theme}
        toggleTheme={toggleTheme}
      />
      {isLoginRequired && !isManual && <Login gateway={gateway} monitor={monitor} />}
      {session && !isLoginRequired && <Banners />}
      <main key={isManual ? page : page + restores} hidden={isLoginRequired && !isManual}>
        <h1 class="visually-hidden">{titleOf(page)}</h1>
        {isManual && <ManualPage load={manual} router={router} titlePrefix={titlePrefix} />}
        {!isManual && session && <PageView key={session.user} page={page} />}
        {!isManual && !session && monitor.error && (
          <Empty title={monitor.error}>Retrying every two seconds.</Empty>
        )}
      </main>
      {session && dialog && (
        <DialogView key={dialog} dialog={dialog} close={() => setDialog(undefined)} />
      )}
      <output class="notice">
        {text && (
          <span>
            {text}
            {undo && !isLoginRequired && (
              <Button class="undo" onClick={() => open(undo)}>
                Undo
              </Button>
            )}
            <Button aria-label="Dismiss" onClick={() => notify('')}>
              ×
            </Button>
          </span>
        )}
      </output>
    </AppContext.Provider>
  );
}

/** A page that fails to render leaves the navigation working. */
function PageView({ page }: { page: keyof typeof PAGE_VIEWS }): VNode {
  const [error] = useErrorBoundary((cause) => reportError(cause));
  const View = PAGE_VIEWS[page];
  return error ? <Empty title="This page could not be displayed">{String(error)}</Empty> : <View />;
}

/** Follows the system's theme unless the user has chosen the other one. */
function useTheme(): [string, () => void] {
  const [, redraw] = useVersion();
  const query = useMemo(() => matchMedia('(prefers-color-scheme: dark)'), []);
  const [chosen, choose] = useState(() => storage('localStorage')?.getItem(THEME_ITEM));
  const system = query.matches ? 'dark' : 'light';
  const theme = chosen ?? system;
  useLayoutEffect(() => {
    query.onchange = redraw;
    document.documentElement.dataset.theme = theme;
    if (chosen) storage('localStorage')?.setItem(THEME_ITEM, chosen);
    else storage('localStorage')?.removeItem(THEME_ITEM);
  }, [theme, chosen]);
  const other = theme === 'dark' ? 'light' : 'dark';
  return [theme, () => choose(other === system ? null : other)];
}

function handleShortcut(event: KeyboardEvent): void {
  if (document.querySelector('dialog[open]') || event.ctrlKey || event.metaKey) return;
  const target = event.target as HTMLElement;
  const isTyping = target.matches('input, textarea, select');
  if (event.key === 'Escape') {
    if (isTyping) target.blur();
    else document.querySelector<HTMLElement>('[data-close]')?.click();
    // The same key press would otherwise close the dialog that it has opened.
    event.preventDefault();
  } else if (event.key === '/' && !isTyping) {
    document.querySelector<HTMLElement>('.search')?.focus();
    event.preventDefault();
  }
}

addEventListener('keydown', handleShortcut);
render(<Console />, document.getElementById('console') ?? document.body);
