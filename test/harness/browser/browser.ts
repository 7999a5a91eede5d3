// Chromium without a window, told what to do through its debugging pipe: pages of the test run in a
// real browser, with its rules about origins.
// Source: https://chromedevtools.github.io/devtools-protocol, messages end with a NUL byte.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { Readable, Writable } from 'node:stream';
import type { TestContext } from 'node:test';
import { temporaryFolder } from '../folders.js';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome'];
const TIMEOUT_MS = 60_000;

/** A path to be started; undefined: there is none. */
export function findBrowser(): string | undefined {
  return NAMES.find((name) => spawnSync(name, ['--version']).status === 0);
}

interface Reply {
  readonly id?: number;
  /** Of what nobody has asked for: which page tells what. */
  readonly sessionId?: string;
  readonly method?: string;
  readonly params?: Readonly<Record<string, unknown>>;
  readonly result?: Readonly<Record<string, unknown>>;
  readonly error?: { readonly message: string };
}

type Ask = (method: string, params: object) => Promise<Readonly<Record<string, unknown>>>;

/** How large the window is, and what the system is set to. */
export interface View {
  readonly width: number;
  readonly height: number;
  readonly isDark?: boolean;
}

export class BrowserPage {
  /** What the browser complains of: errors of scripts, and what the page's policy forbade. */
  readonly complaints: string[] = [];
  readonly ask: Ask;
  private readonly targetId: string;

  constructor(ask: Ask, targetId: string) {
    this.ask = ask;
    this.targetId = targetId;
  }

  async show({ width, height, isDark = false }: View): Promise<void> {
    const size = { width, height, deviceScaleFactor: 1, mobile: false };
    await this.ask('Emulation.setDeviceMetricsOverride', size);
    const scheme = { name: 'prefers-color-scheme', value: isDark ? 'dark' : 'light' };
    await this.ask('Emulation.setEmulatedMedia', { features: [scheme] });
  }

  /** What `expression`, also a promise, comes to. */
  async evaluate(expression: string): Promise<unknown> {
    const options = { expression, awaitPromise: true, returnByValue: true };
    const { result, exceptionDetails } = await this.ask('Runtime.evaluate', options);
    const { exception } = (exceptionDetails ?? {}) as { exception?: { description?: string } };
    assert.equal(exception?.description, undefined, exception?.description);
    return (result as { value?: unknown }).value;
  }

  async screenshot(path: string): Promise<void> {
    const { data } = await this.ask('Page.captureScreenshot', {});
    writeFileSync(path, Buffer.from(String(data), 'base64'));
  }

  async close(): Promise<void> {
    await this.ask('Target.closeTarget', { targetId: this.targetId });
  }
}

export class Browser {
  private readonly child: ChildProcess;
  private readonly input: Writable;
  private readonly pages = new Map<string, BrowserPage>();
  private readonly waiting = new Map<number, (reply: Reply) => void>();
  private lastId = 0;
  private rest = '';

  /** Closed with the test: before its folder is removed, which it writes to. */
  constructor(t: TestContext, program: string, prepareHome?: (folder: string) => void) {
    t.after(() => this.close());
    const folder = temporaryFolder(t, 'browser');
    prepareHome?.(folder);
    // Its sandbox is not for root, and a machine for tests has little shared memory.
    const rootFlags = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
    const flags = [
      '--headless=new',
      '--remote-debugging-pipe',
      '--disable-gpu',
      '--disable-dev-shm-usage',
      '--disable-background-networking',
      '--no-first-run',
      '--window-size=900,420',
      '--disable-extensions',
      '--disable-component-extensions-with-background-pages',
      '--disable-component-update',
      `--user-data-dir=${folder}`,
      // Its own first page takes a second of the processor.
      'about:blank',
    ];
    this.child = spawn(program, [...rootFlags, ...flags], {
      stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
      // Its processes are a group, which ends as a whole.
      detached: true,
      env: { ...process.env, ...(prepareHome && { HOME: folder }) },
    });
    this.input = this.child.stdio[3] as Writable;
    (this.child.stdio[4] as Readable).setEncoding('utf8').on('data', (text) => this.take(text));
    this.input.on('error', () => undefined);
  }

  /** Opens a page and gives what `expression`, a promise, comes to there. */
  async run(url: string, expression: string, screenshot?: string): Promise<unknown> {
    const page = await this.open(url);
    const value = await page.evaluate(expression);
    if (screenshot !== undefined) await page.screenshot(screenshot);
    await page.close();
    return value;
  }

  /** Opens a page, which has loaded when this is done. */
  async open(url: string, view?: View): Promise<BrowserPage> {
    // In a window of its own it is seen, and not told to rest.
    const created = await this.ask('Target.createTarget', { url: 'about:blank', newWindow: true });
    const targetId = String(created.targetId);
    const attached = await this.ask('Target.attachToTarget', { targetId, flatten: true });
    const sessionId = String(attached.sessionId);
    const page = new BrowserPage((method, params) => this.ask(method, params, sessionId), targetId);
    this.pages.set(sessionId, page);
    await this.ask('Log.enable', {}, sessionId);
    await this.ask('Runtime.enable', {}, sessionId);
    if (view !== undefined) await page.show(view);
    await this.ask('Page.navigate', { url }, sessionId);
    // What runs before the page is there finds nothing, and asks again.
    await page.evaluate(`new Promise((resolve) => {
      const look = () => document.readyState === 'complete' && location.href !== 'about:blank'
        ? resolve() : setTimeout(look, 10);
      look();
    })`);
    return page;
  }

  private async close(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = once(this.child, 'close');
    process.kill(-(this.child.pid ?? 0), 'SIGKILL');
    await ended;
  }

  private ask(
    method: string,
    params: object,
    sessionId?: string,
  ): Promise<Readonly<Record<string, unknown>>> {
    const id = ++this.lastId;
    const reply = new Promise<Reply>((resolve, reject) => {
      const words = `the browser does not answer ${method}`;
      const timer = setTimeout(() => reject(new Error(words)), TIMEOUT_MS);
      this.waiting.set(id, (answer) => {
        clearTimeout(timer);
        resolve(answer);
      });
    });
    this.input.write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    return reply.then(({ result, error }) => {
      assert.ok(result !== undefined, `${method}: ${error?.message}`);
      return result;
    });
  }

  private take(text: string): void {
    const messages = (this.rest + text).split('\0');
    this.rest = messages.pop() ?? '';
    for (const message of messages) {
      const reply = JSON.parse(message) as Reply;
      if (reply.id === undefined) this.hear(reply);
      else {
        this.waiting.get(reply.id)?.(reply);
        this.waiting.delete(reply.id);
      }
    }
  }

  private hear({ sessionId = '', method, params }: Reply): void {
    const isComplaint = method === 'Runtime.exceptionThrown' || method === 'Log.entryAdded';
    if (isComplaint) this.pages.get(sessionId)?.complaints.push(JSON.stringify(params));
  }
}
