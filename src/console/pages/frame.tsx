// What surrounds every page: the navigation, the cluster's health, and banners for data that is not
// current.

import type { VNode } from 'preact';
import { type Cluster, healthOf } from '../data/cluster.js';
import type { Monitor } from '../data/monitor.js';
import { agoText, clockText } from '../data/revision-times.js';
import { visible } from '../format/bytes.js';
import { countText } from '../format/quantities.js';
import { ClusterLabel } from '../ui/cluster-label.js';
import { type Dialog, type Router, useApp } from '../ui/context.js';
import { Button } from '../ui/controls.js';
import { PAGES, type Page } from '../ui/place.js';

const PAGES_WITH_HISTORY: readonly Page[] = ['keys', 'changes'];

export function titleOf(page: Page): string {
  return page[0].toUpperCase() + page.slice(1);
}

interface HeaderProps {
  readonly monitor: Monitor;
  readonly router: Router;
  readonly open: (dialog: Dialog) => void;
  readonly theme: string;
  readonly toggleTheme: () => void;
}

export function Header({ monitor, router, open, theme, toggleTheme }: HeaderProps): VNode {
  const { cluster, session, error, isLoginRequired } = monitor;
  const { place } = router;
  const health = error ? { label: 'Unreachable', tone: 'bad' } : cluster && healthOf(cluster);
  const linkTo = (page: Page): string =>
    router.link({ page, key: undefined, change: undefined, manual: undefined });
  const pages: readonly Page[] = isLoginRequired ? ['manual'] : PAGES;
  const themeLabel = `Use the ${theme === 'dark' ? 'light' : 'dark'} theme`;
  const logOut = (): void => {
    if (session?.hasLeader) router.guard(() => monitor.logOut());
    else
      open({
        title: 'Log out without a quorum?',
        body: 'You cannot log in again until the cluster has a leader.',
        verb: 'Log out',
        kind: 'destructive',
        run: async () => {
          router.isDirty.current = false;
          monitor.logOut();
          return '';
        },
      });
  };
  const viewPast = (): void => {
    const page = PAGES_WITH_HISTORY.includes(place.page) ? place.page : 'keys';
    router.go({ page, at: cluster?.revision, change: undefined });
  };
  return (
    <header class="top">
      <ClusterLabel cluster={cluster} />
      <a class="brand" href="#overview">
        <img src="icon.svg" alt="" />
        etcd-ts
      </a>
      <nav>
        {isLoginRequired && place.page === 'manual' && <a href={linkTo('overview')}>Log in</a>}
        {pages.map((page) => (
          <a key={page} href={linkTo(page)} aria-current={page === place.page ? 'page' : undefined}>
            {titleOf(page)}
          </a>
        ))}
      </nav>
      {health && (
        <a class={`badge pulse ${health.tone}`} href={linkTo('overview')} aria-live="polite">
          {health.label}
        </a>
      )}
      {cluster && (
        <Button class="plain" title="View an earlier revision" onClick={viewPast}>
          Revision {countText(cluster.revision)}
        </Button>
      )}
      <Button
        class="plain theme"
        title={themeLabel}
        aria-label={themeLabel}
        onClick={toggleTheme}
      />
      {session?.authEnabled && !isLoginRequired && (
        <Button class="user" onClick={logOut}>
          Log out <b>{visible(session.user)}</b>
        </Button>
      )}
    </header>
  );
}

function OtherConsoles({ cluster }: { cluster: Cluster | undefined }): VNode {
  // Members choose their own URLs, so only HTTP ones become links.
  const others = (cluster?.members ?? []).flatMap((member) => {
    const url = member.clientUrls.find((one) => /^https?:\/\//.test(one));
    return url === undefined || member === cluster?.local ? [] : [{ ...member, url }];
  });
  return (
    <>
      {others.length > 0 && ' Try the console of another member:'}
      {others.map(({ id, label, url }) => (
        <span key={id}>
          {' '}
          <a href={`${url}/console/`}>{label}</a>
        </span>
      ))}
    </>
  );
}

export function Banners(): VNode {
  const { monitor, session, place } = useApp();
  const hasHistory = PAGES_WITH_HISTORY.includes(place.page);
  return (
    <aside aria-label="Data freshness">
      {monitor.error && (
        <p class="banner bad" role="alert">
          <b>{monitor.error}</b> This page shows the last known state, and reconnects by itself.
          <OtherConsoles cluster={monitor.cluster} />
        </p>
      )}
      {!monitor.error &&
        !session.hasLeader &&
        (hasHistory || ['space', 'services'].includes(place.page)) && (
          <p class="banner warn" role="alert">
            <b>Stale data.</b> This member has no leader. You are reading its local copy, and writes
            are unavailable. <a href="#overview">Recovery steps</a>
          </p>
        )}
      {place.at !== undefined && hasHistory && <PastBar at={place.at} />}
    </aside>
  );
}

function PastBar({ at }: { at: number }): VNode {
  const { times, monitor, go, link } = useApp();
  const time = times.of(at);
  const oldest = Math.max(1, times.oldest);
  const newest = Math.max(monitor.cluster?.revision ?? 0, at);
  const move = (revision: number, replace = false): void =>
    go({ at: Math.max(revision, oldest), change: undefined }, replace);
  return (
    <div class="past banner warn">
      <p>
        Viewing the keyspace at <b>revision {countText(at)}</b>
        {time && `, ${clockText(time)} (${agoText(time)})`}
      </p>
      <div class="row">
        <Button aria-label="Previous revision" disabled={at <= oldest} onClick={() => move(at - 1)}>
          ‹
        </Button>
        <input
          type="range"
          aria-label="Revision"
          min={oldest}
          max={newest}
          value={at}
          onInput={(event) => move(event.currentTarget.valueAsNumber, true)}
        />
        <Button aria-label="Next revision" disabled={at >= newest} onClick={() => move(at + 1)}>
          ›
        </Button>
        <a class="button" href={link({ at: undefined })}>
          Back to latest
        </a>
      </div>
    </div>
  );
}
