/** The examples with a database, and how somebody writes on their sites. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { expect } from 'vitest';
import type { HostKind } from '../support/host-kinds.ts';
import { type Blog, type Entry, findMissing, installWordPress, publish } from './wordpress-author.ts';

type Place = Blog & { readonly patienceMs?: number };

interface ExampleWithData {
  /** Its folder in examples/. */
  readonly name: string;
  readonly site: string;
  readonly hosts: HostKind;
  /** How many are written before the first fault. */
  readonly entries: number;
  /** What a person does in the example's folder before the first apply. */
  readonly prepare?: (folder: string) => void;
  /** What a person does after it. */
  readonly begin?: (place: Blog) => Promise<unknown>;
  /** Rejects where the site does not confirm it. */
  readonly write: (place: Place, title: string) => Promise<Entry>;
  /** Returns the entries that a visitor does not find. */
  readonly findMissing: (place: Blog, entries: readonly Entry[]) => Promise<readonly string[]>;
}

/** Sends the form, or requests the page. @returns the answer; undefined for an error, and where there is none */
const ask = (
  { ip, site, patienceMs = 10_000 }: Place,
  page: string,
  form?: Readonly<Record<string, string>>,
): Promise<string | undefined> =>
  new Promise((resolve) => {
    const headers = { host: site, 'content-type': 'application/x-www-form-urlencoded' };
    const [method, signal] = [form === undefined ? 'GET' : 'POST', AbortSignal.timeout(patienceMs)];
    const request = http.request({ host: ip, path: page, method, headers, agent: false, signal }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => (text += part));
      response.on('end', () => resolve((response.statusCode ?? 500) < 400 ? text : undefined));
    });
    request.on('error', () => resolve(undefined));
    request.end(form && new URLSearchParams(form).toString());
  });

const wordpress: ExampleWithData = {
  ...{ name: 'wordpress', site: 'blog.test', hosts: 'mariadb', entries: 10 },
  prepare: (folder) => {
    execFileSync('sh', ['get-wordpress.sh'], { cwd: folder, stdio: 'ignore' });
    const settings = path.join(folder, 'wordpress', 'wp-config.php');
    // Hosts of a lab have no way out: WordPress would wait for wordpress.org.
    const blocked = "<?php\ndefine('WP_HTTP_BLOCK_EXTERNAL', true);\n";
    writeFileSync(settings, readFileSync(settings, 'utf8').replace('<?php\n', blocked));
  },
  begin: (place) => installWordPress(place),
  write: publish,
  findMissing,
};

const nodeProgram: ExampleWithData = {
  ...{ name: 'node-postgresql', site: 'entries.test', hosts: 'postgresql', entries: 10 },
  write: async (place, title) => {
    expect(await ask(place, '/', { text: title })).toBeDefined();
    return { title, picture: '' };
  },
  findMissing: async (place, entries) => {
    const page = (await ask(place, '/')) ?? '';
    return entries.flatMap(({ title }) => (page.includes(`<li>${title}</li>`) ? [] : [title]));
  },
};

export const examplesWithData: readonly ExampleWithData[] = [wordpress, nodeProgram];
