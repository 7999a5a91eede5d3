// The console in a real browser, used as people use it: by what is written on it.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { CDPSession, Download, Locator, Page } from 'playwright-core';
import { type Browser, withTimeout } from './browser.js';

/** The size of the window, and the system's color scheme. */
interface View {
  readonly width: number;
  readonly height: number;
  readonly isDark?: boolean;
}

const DESK: View = { width: 1280, height: 900 };

/** For `evaluate`. Playwright polls, so it can neither catch a brief state nor time one. */
const FUNCTIONS = `
  const seen = (selector, words = '') => [...document.querySelectorAll(selector)]
    .find((one) => one.checkVisibility() && !one.disabled && one.textContent.includes(words));
  const until = async (find) => find() || new Promise((resolve) => {
    new MutationObserver((_, observer) => {
      const found = find();
      if (!found) return;
      observer.disconnect();
      resolve(found);
    }).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
  });
`;

export class ConsolePage {
  readonly tab: Page;
  readonly devtools: CDPSession;
  /** Script errors, failed requests and violations of the content security policy. */
  private readonly errors: string[] = [];

  private constructor(tab: Page, devtools: CDPSession) {
    this.tab = tab;
    this.devtools = devtools;
    tab.on('pageerror', (error) => this.errors.push(error.stack || error.message));
    // Playwright would dismiss an alert() of injected markup unnoticed.
    tab.on('dialog', (dialog) => {
      this.errors.push(`${dialog.type()} dialog: ${dialog.message()}`);
      void dialog.accept();
    });
    devtools.on('Log.entryAdded', (entry) => this.errors.push(JSON.stringify(entry)));
  }

  static async open(browser: Browser, url: string, view = DESK): Promise<ConsolePage> {
    const tab = await browser.newPage();
    const page = new ConsolePage(tab, await browser.newCDPSession(tab));
    await page.devtools.send('Log.enable');
    await page.show(view);
    await tab.goto(url);
    return page;
  }

  /** The first visible and enabled match whose text contains `words`. */
  find(selector: string, words = ''): Locator {
    // A string would match regardless of case.
    const hasText = words && new RegExp(words.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
    const matches = this.tab.locator(selector, { hasText }).filter({ visible: true });
    return matches.locator(':scope:not(:disabled)').first();
  }

  /** A promise, or a value, in the page. */
  evaluate(expression: string): Promise<unknown> {
    return withTimeout(this.tab.evaluate(`(async () => { ${FUNCTIONS} return ${expression}; })()`));
  }

  /** Waits until it is seen; its text. */
  async read(selector: string, words = ''): Promise<string> {
    try {
      return await this.find(selector, words).innerText();
    } catch (cause) {
      const text = (await this.tab.innerText('body')).replace(/\s+/g, ' ');
      throw new Error(`no ${selector} with "${words}" in: ${text}`, { cause });
    }
  }

  readAll(selector: string): Promise<string[]> {
    return this.tab.locator(selector).allInnerTexts();
  }

  /** A mouse click waits for rendered frames, which triples its CPU time without a GPU. */
  click(selector: string, words = ''): Promise<void> {
    return this.find(selector, words).dispatchEvent('click');
  }

  async type(selector: string, text: string): Promise<void> {
    const field = this.find(selector);
    if (await field.evaluate((one) => one.tagName === 'SELECT')) await field.selectOption(text);
    else await field.fill(text);
  }

  /** `place` is the part of the address behind \`#\`. */
  async go(place: string): Promise<void> {
    await this.evaluate(`new Promise((resolve) => {
      const before = location.href;
      addEventListener('hashchange', () => setTimeout(resolve), { once: true });
      location.hash = ${JSON.stringify(place)};
      if (location.href === before) resolve();
    })`);
  }

  /** Waits until nothing visible matches. */
  gone(selector: string, words = ''): Promise<void> {
    return this.find(selector, words).waitFor({ state: 'detached' });
  }

  /** Clicks a button, by its text or title, in the table row that contains `words`. */
  clickInRow(scope: string, words: string, label: string): Promise<void> {
    const name = JSON.stringify(label);
    const row = this.find(`${scope} tbody tr`, words);
    return row
      .locator(`button[title=${name}], button:text-is(${name})`)
      .first()
      .dispatchEvent('click');
  }

  /** Fills in the open dialog's fields by name, and submits it. */
  async submit(verb: string, fields: Readonly<Record<string, string>> = {}): Promise<void> {
    for (const [name, text] of Object.entries(fields))
      await this.type(`dialog [name=${name}]`, text);
    await this.click('dialog [type=submit]', verb);
  }

  /** Submits the open dialog, and returns the file that this downloads. */
  async download(verb: string): Promise<Download> {
    const [file] = await Promise.all([this.tab.waitForEvent('download'), this.submit(verb)]);
    return file;
  }

  async logIn(user: string, password: string): Promise<void> {
    await this.type('.login [name=user]', user);
    await this.type('.login [name=password]', password);
    await this.click('.login button', 'Log in');
  }

  /** axe-core finds nothing serious or critical. */
  async assertAccessible(): Promise<void> {
    if (await this.evaluate('window.axe === undefined')) {
      const path = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
      await this.tab.evaluate(`${readFileSync(path, 'utf8')};0`);
    }
    const found =
      await this.evaluate(`(await axe.run({ resultTypes: ['violations'], preload: false }))
      .violations.filter(({ impact }) => ['serious', 'critical'].includes(impact))
      .flatMap(({ id, nodes }) => nodes.map((node) => [id, node.html, node.failureSummary].join(' ')))`);
    assert.deepEqual(found, []);
  }

  async show({ width, height, isDark = false }: View): Promise<void> {
    await this.tab.setViewportSize({ width, height });
    await this.tab.emulateMedia({ colorScheme: isDark ? 'dark' : 'light' });
  }

  /** Nothing went wrong unseen: no error of a script, nothing that the policy had to forbid. */
  async close(expected = /^$/): Promise<void> {
    assert.deepEqual(
      this.errors.filter((one) => !expected.test(one)),
      [],
    );
    await this.tab.close();
  }
}
