// The system's Chromium, headless, driven by Playwright.

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type BrowserContext, chromium } from 'playwright-core';
import { temporaryFolder } from '../folders.js';
import { findTool, requireTool } from '../required-tools.js';
import { countFrom } from '../run-settings.js';

/** One profile, whose tabs share a cache and a certificate store. */
export type Browser = BrowserContext;

const TIMEOUT_MS = countFrom('CONSOLE_TIMEOUT_MS', 60_000);
const executablePath = ['chromium', 'chromium-browser', 'google-chrome']
  .map(findTool)
  .find(Boolean);

/** The `skip` option of tests that need a browser. */
export const skip = requireTool('Chromium', executablePath !== undefined);

/** The browser closes with the test. `prepareHome` fills its home and profile folder. */
export async function openBrowser(
  t: TestContext,
  prepareHome?: (folder: string) => void,
): Promise<Browser> {
  assert.ok(executablePath, 'Chromium is not installed');
  const folder = temporaryFolder(t, 'browser');
  prepareHome?.(folder);
  const browser = await chromium.launchPersistentContext(folder, {
    executablePath,
    // Every name below .test leads to this machine, as after a DNS rebinding.
    args: ['--disable-gpu', '--host-resolver-rules=MAP *.test 127.0.0.1'],
    // Playwright's handlers would keep the test running.
    handleSIGTERM: false,
    handleSIGHUP: false,
    // The sandbox does not run as root.
    chromiumSandbox: process.getuid?.() !== 0,
    // Scrollbars take space, which the tests of the layout must see.
    ignoreDefaultArgs: ['--hide-scrollbars'],
    env: { ...process.env, ...(prepareHome && { HOME: folder }) },
  });
  t.after(() => browser.close());
  browser.setDefaultTimeout(TIMEOUT_MS);
  return browser;
}

/** Playwright's timeout does not apply to `evaluate`. */
export function withTimeout<T>(result: Promise<T>): Promise<T> {
  const error = new Error(`the page's script did not finish within ${TIMEOUT_MS} ms`);
  return new Promise((resolve, reject) => {
    const timer = setTimeout(reject, TIMEOUT_MS, error);
    result.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Opens a tab, and returns the value of `expression` there. */
export async function runInTab(
  browser: Browser,
  url: string,
  expression: string,
  screenshot?: string,
): Promise<unknown> {
  const page = await browser.newPage();
  await page.goto(url);
  const value = await withTimeout(page.evaluate(expression));
  if (screenshot !== undefined) await page.screenshot({ path: screenshot });
  await page.close();
  return value;
}
