/** Compares the `proxy:` of a site with the `expect:` of a program. */

/** Returns `127.0.0.1:3000` for a URL with an IPv4 address of the loopback interface. */
export const localEndpoint = (url: unknown): string | undefined => {
  if (typeof url !== 'string' || !URL.canParse(url)) return undefined;
  const { hostname } = new URL(url);
  return /^127\.[\d.]+$/.test(hostname) ? `${hostname}:${portOf(url)}` : undefined;
};

/** Returns '' for a text that is no URL. */
export const portOf = (url: string): string => {
  if (!URL.canParse(url)) return '';
  const { port, protocol } = new URL(url);
  return port === '' ? (protocol === 'https:' ? '443' : '80') : port;
};

export const isLocalUrl = (url: unknown): url is string =>
  typeof url === 'string' && /^https?:\/\/(localhost|127\.|\[::1\])/.test(url);

export const isProxyTo = (proxy: unknown, expected: unknown): boolean =>
  isLocalUrl(proxy) && typeof expected === 'string' && portOf(proxy) === portOf(expected);
