// The console in a real browser, used as people use it: by what is written on it.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { TestContext } from 'node:test';
import { Browser, type BrowserPage, findBrowser, type View } from './browser.js';
import { until } from '../eventually.js';

const program = findBrowser();
/** The `skip` option of tests that need a browser. */
export const skip = program === undefined ? 'Chromium is not installed' : false;

const DESK: View = { width: 1280, height: 900 };

const TIMEOUT_MS = Number(process.env.CONSOLE_TIMEOUT_MS ?? 50_000);

/** In the page: what is seen is found by its text, and awaited without sleeping. */
const FUNCTIONS = `
  const seen = (selector, words = '') => [...document.querySelectorAll(selector)]
    .find((one) => one.checkVisibility() && !one.disabled && one.textContent.includes(words));
  const until = (look) => new Promise((resolve, reject) => {
    const complain = () =>
      reject(new Error(look + ' is not seen in:\\n' + document.body.innerText.replace(/\\s+/g, ' ')));
    const timer = setTimeout(complain, ${TIMEOUT_MS});
    const observer = new MutationObserver(() => check());
    const check = () => {
      const found = look();
      if (!found) return;
      observer.disconnect();
      clearTimeout(timer);
      resolve(found);
    };
    const all = { subtree: true, childList: true, characterData: true, attributes: true };
    observer.observe(document, all);
    check();
  });
`;

export class ConsolePage {
  private readonly page: BrowserPage;

  private constructor(page: BrowserPage) {
    this.page = page;
  }

  static async open(browser: Browser, url: string, view = DESK): Promise<ConsolePage> {
    return new ConsolePage(await browser.open(url, view));
  }

  /** A promise, or a value, in the page. */
  async evaluate(expression: string): Promise<unknown> {
    return this.page.evaluate(`(async () => { ${FUNCTIONS} return ${expression}; })()`);
  }

  /** Waits until it is seen; its text. */
  async read(selector: string, words = ''): Promise<string> {
    const look = `seen(${JSON.stringify(selector)}, ${JSON.stringify(words)})`;
    return String(await this.evaluate(`(await until(() => ${look})).innerText`));
  }

  async readAll(selector: string): Promise<string[]> {
    const all = `[...document.querySelectorAll(${JSON.stringify(selector)})]`;
    return (await this.evaluate(`${all}.map((one) => one.innerText)`)) as string[];
  }

  async click(selector: string, words = ''): Promise<void> {
    const look = `seen(${JSON.stringify(selector)}, ${JSON.stringify(words)})`;
    await this.evaluate(`(await until(() => ${look})).click()`);
  }

  async type(selector: string, text: string): Promise<void> {
    await this.evaluate(`(async () => {
      const field = await until(() => seen(${JSON.stringify(selector)}));
      field.value = ${JSON.stringify(text)};
      field.dispatchEvent(new Event('input', { bubbles: true }));
    })()`);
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
  async gone(selector: string, words = ''): Promise<void> {
    await this.evaluate(
      `until(() => !seen(${JSON.stringify(selector)}, ${JSON.stringify(words)}))`,
    );
  }

  /** Clicks a button, by its text or title, in the table row that contains `words`. */
  async clickInRow(scope: string, words: string, label: string): Promise<void> {
    const row = `seen(${JSON.stringify(`${scope} tbody tr`)}, ${JSON.stringify(words)})`;
    await this.evaluate(`(await until(() => [...${row}?.querySelectorAll('button:enabled') ?? []]
      .find((one) => (one.title || one.textContent) === ${JSON.stringify(label)}))).click()`);
  }

  /** Fills in the open dialog's fields by name, and submits it. */
  async submit(verb: string, fields: Readonly<Record<string, string>> = {}): Promise<void> {
    for (const [name, text] of Object.entries(fields))
      await this.type(`dialog [name=${name}]`, text);
    await this.click('dialog [type=submit]', verb);
  }

  async logIn(user: string, password: string): Promise<void> {
    await this.type('.login [name=user]', user);
    await this.type('.login [name=password]', password);
    await this.click('.login button', 'Log in');
  }

  async reload(): Promise<void> {
    await this.evaluate('window.isOld = true');
    await this.devtools('Page.reload');
    const isLoaded = `!window.isOld && document.readyState === 'complete'`;
    await until(() => this.evaluate(isLoaded).then(Boolean, () => false));
  }

  /** A real key press. `modifiers` is 2 for Ctrl. */
  async press(key: string, modifiers = 0): Promise<void> {
    const windowsVirtualKeyCode = { Enter: 13, Escape: 27 }[key];
    for (const type of ['keyDown', 'keyUp']) {
      await this.devtools('Input.dispatchKeyEvent', {
        type,
        key,
        modifiers,
        windowsVirtualKeyCode,
      });
    }
  }

  async chooseFile(path: string): Promise<void> {
    await this.read('[type=file]');
    const { result } = await this.devtools('Runtime.evaluate', {
      expression: `document.querySelector('[type=file]')`,
    });
    const { objectId } = result as { objectId: string };
    await this.devtools('DOM.setFileInputFiles', { objectId, files: [path] });
  }

  /** axe-core finds nothing serious or critical. */
  async assertAccessible(): Promise<void> {
    if (await this.evaluate('window.axe === undefined')) {
      const path = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
      await this.page.evaluate(`${readFileSync(path, 'utf8')};0`);
    }
    const found =
      await this.evaluate(`(await axe.run({ resultTypes: ['violations'], preload: false }))
      .violations.filter(({ impact }) => ['serious', 'critical'].includes(impact))
      .flatMap(({ id, nodes }) => nodes.map((node) => [id, node.html, node.failureSummary].join(' ')))`);
    assert.deepEqual(found, []);
  }

  devtools(method: string, params: object = {}): Promise<Readonly<Record<string, unknown>>> {
    return this.page.ask(method, params);
  }

  show(view: View): Promise<void> {
    return this.page.show(view);
  }

  /** Nothing went wrong unseen: no error of a script, nothing that the policy had to forbid. */
  async close(expected = /^$/): Promise<void> {
    assert.deepEqual(
      this.page.complaints.filter((one) => !expected.test(one)),
      [],
    );
    await this.page.close();
  }

  screenshot(path: string): Promise<void> {
    return this.page.screenshot(path);
  }
}

export function openBrowser(t: TestContext, prepareHome?: (folder: string) => void): Browser {
  return new Browser(t, program ?? '', prepareHome);
}
