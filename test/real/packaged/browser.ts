/** A visitor's browser for one site at an address: it keeps cookies, follows redirects, and sends forms. */
import http from 'node:http';
import https from 'node:https';

export interface Page {
  readonly status: number;
  readonly text: string;
  readonly bytes: Buffer;
  /** The path after all redirects. */
  readonly path: string;
}

export interface Upload {
  readonly name: string;
  readonly type: string;
  readonly bytes: Buffer;
}

export interface Options {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly form?: Readonly<Record<string, string | Upload>>;
  readonly body?: string | Buffer;
}

export type Browser = (path: string, wishes?: Options) => Promise<Page>;

/** By https it accepts every certificate. @param ip a function, if the name may lead elsewhere later */
export const openBrowser = (
  ip: string | (() => string),
  site: string,
  scheme: 'http' | 'https' = 'http',
  port?: number,
): Browser => {
  const cookies = new Map<string, string>();
  const ask: Browser = async (path, { form, body, method, headers } = {}) => {
    const content = form === undefined ? { body } : encode(form);
    const cookie = [...cookies].map((pair) => pair.join('=')).join('; ');
    const answer = await send(content.body, {
      ...{ protocol: `${scheme}:`, servername: site, rejectUnauthorized: false },
      ...{ host: typeof ip === 'string' ? ip : ip(), port, path, agent: false, signal: AbortSignal.timeout(120_000) },
      method: method ?? (content.body === undefined ? 'GET' : 'POST'),
      headers: { host: site, 'user-agent': 'Mozilla/5.0', cookie, ...content.headers, ...headers },
    });
    for (const line of answer.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      if (/max-age=0/i.test(line)) cookies.delete(name);
      else cookies.set(name, value);
    }
    const { status, bytes } = answer;
    if (answer.headers.location === undefined || status < 300) return { status, bytes, path, text: bytes.toString() };
    const next = new URL(answer.headers.location, `${scheme}://${site}${path}`);
    if (next.origin !== `${scheme}://${site}`) throw new Error(`${site}${path} leads to ${next}`);
    return await ask(`${next.pathname}${next.search}`);
  };
  return ask;
};

const send = (body: string | Buffer | undefined, options: https.RequestOptions) =>
  new Promise<{ status: number; headers: http.IncomingHttpHeaders; bytes: Buffer }>((resolve, reject) => {
    const request = (options.protocol === 'https:' ? https : http).request(options, (response) => {
      const { statusCode: status = 0, headers } = response;
      response.toArray().then((parts) => resolve({ status, headers, bytes: Buffer.concat(parts) }), reject);
    });
    request.on('error', reject).end(body);
  });

const encode = (form: NonNullable<Options['form']>): Pick<Options, 'body' | 'headers'> => {
  if (Object.values(form).every((value) => typeof value === 'string')) {
    const body = new URLSearchParams(form as Record<string, string>).toString();
    return { body, headers: { 'content-type': 'application/x-www-form-urlencoded' } };
  }
  const boundary = 'relais-test-boundary';
  const parts = Object.entries(form).flatMap(([field, value]) => [
    `--${boundary}\r\nContent-Disposition: form-data; name="${field}"`,
    ...(typeof value === 'string'
      ? [`\r\n\r\n${value}`]
      : [`; filename="${value.name}"\r\nContent-Type: ${value.type}\r\n\r\n`, value.bytes]),
    '\r\n',
  ]);
  const body = Buffer.concat([...parts, `--${boundary}--\r\n`].map((part) => Buffer.from(part)));
  return { body, headers: { 'content-type': `multipart/form-data; boundary=${boundary}` } };
};

/** Returns the first group of the pattern, or the whole match. @throws with the words of the page if it is not there */
export const find = ({ status, path, text }: Page, pattern: RegExp | string): string => {
  const found = typeof pattern === 'string' ? (text.includes(pattern) ? [pattern] : null) : pattern.exec(text);
  if (found !== null) return found[1] ?? found[0] ?? '';
  const words = text.replaceAll(/<(script|style)[\s\S]*?<\/\1>|<[^>]*>/g, ' ').replaceAll(/\s+/g, ' ');
  throw new Error(`${path} (HTTP ${status}) does not have ${pattern}: ${words.slice(0, 1200)}`);
};

/** Returns the hidden fields of a page's forms. */
export const hiddenFields = ({ text }: Page): Record<string, string> =>
  Object.fromEntries(
    [...text.matchAll(/<input[^>]*type=["']hidden["'][^>]*>/g)].flatMap(([tag]) => {
      const [name, value = ''] = ['name', 'value'].map((key) => new RegExp(`\\s${key}=(["'])(.*?)\\1`).exec(tag)?.[2]);
      return name === undefined ? [] : [[name, value.replaceAll('&amp;', '&')]];
    }),
  );

/** Requests the styles, scripts and pictures of a page. @returns those of the same site that fail */
export const brokenLinks = async (ask: Browser, site: string, page: Page): Promise<readonly string[]> => {
  const tags = /<(?:script|img)\s[^>]*\bsrc=["']([^"']+)|<link\s(?=[^>]*stylesheet)[^>]*\bhref=["']([^"']+)/g;
  const urls = [...page.text.matchAll(tags)]
    .map(([, source, style]) => (source ?? style ?? '').replaceAll(/&(amp|#038);/g, '&'))
    .filter((link) => !/[{$+]/.test(link))
    .map((link) => new URL(link, `http://${site}${page.path}`));
  const broken: string[] = [];
  for (const path of new Set(urls.flatMap((url) => (url.host === site ? [`${url.pathname}${url.search}`] : [])))) {
    const { status } = await ask(path);
    if (status !== 200) broken.push(`${status} ${path}`);
  }
  return broken;
};
