/** Starts Debian's Chromium without a window, for the tests of `relais web`. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';

/** Undefined if it is not installed: scripts/install-test-programs.sh does that. */
export const chromiumPath = (process.env.PATH ?? '')
  .split(path.delimiter)
  .map((folder) => path.join(folder, 'chromium'))
  .find((file) => existsSync(file));

/** It must not ask its makers for anything. */
const offline = [
  ...['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic'],
  ...['--no-first-run', '--disable-gpu', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
];

export const startBrowser = (): Promise<Browser> => chromium.launch({ executablePath: chromiumPath, args: offline });

/** What a user sees there, on one line. Empty if the page has no such part. */
export const textOf = async (page: Page, selector: string): Promise<string> =>
  (await page.locator(selector).allInnerTexts()).join(' ').replaceAll(/\s+/g, ' ');
