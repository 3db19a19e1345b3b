/** The lines of nginx's server block for an application behind `proxy:`. */
import type { SiteConfig } from '../../../config/site-config.ts';
import type { Form } from '../../plain-server.ts';
import { slowestAnswerS, withSlash } from '../sites.ts';
import { visitorScheme } from './front.ts';
import { refuseHidden } from './own-site.ts';
import { location } from './php-site.ts';
import { ifStream, jumpTo } from './streams.ts';

/**
 * The program gets a path as the visitor sent it. Slow answers, silent WebSockets and long cookies are no errors. If the URL has its own path, nginx
 * can only add the decoded path to it, and allows it in no named location.
 *
 * Answers are buffered, so that a slow visitor does not hold a worker of the program.
 * @param limit refuses requests while the queue is full. Streams are exempt: a browser does not open an EventSource again after a 503.
 */
export const proxyLines = (url: string, site: SiteConfig, limit: readonly string[], form: Form): readonly string[] => {
  const [to, streams, jump] = isBare(url)
    ? [url.replace(/\/$/, ''), '@stream', jumpTo('@stream')]
    : [withSlash(url), `/.${form}-stream/`, `rewrite ^ /.${form}-stream$uri last;`];
  return [
    'proxy_http_version 1.1;',
    'proxy_set_header Host $host;',
    ...(site.stack === undefined && !site.isBehindProxy ? visitorAdded : visitorAlone).map(
      (header) => `proxy_set_header ${header};`,
    ),
    `proxy_set_header X-Forwarded-Proto ${visitorScheme(site, form)};`,
    'proxy_set_header Upgrade $http_upgrade;',
    `proxy_set_header Connection $${form}_connection;`,
    `proxy_read_timeout ${slowestAnswerS}s;`,
    'proxy_buffer_size 64k;',
    'proxy_buffers 8 64k;',
    ...location('/', [ifStream(form, jump), ...limit, `proxy_pass ${to};`]),
    ...location(streams, [
      'internal;',
      'proxy_buffering off;',
      `proxy_pass ${to};`,
      `proxy_redirect ${withSlash(to)} /;`,
    ]),
  ];
};

/** After a rewrite, an application would get the decoded path. A hidden file may have arrived during the wait. */
export const afterGate = ({ proxy }: SiteConfig): readonly string[] => {
  const back = 'rewrite ^ $relais_uri last;';
  if (proxy === undefined) return [refuseHidden('relais'), back];
  if (!isBare(proxy)) return [back];
  const to = proxy.replace(/\/$/, '');
  return ['proxy_buffering off;', `proxy_pass ${to}$request_uri;`, `proxy_redirect ${to}/ /;`];
};

const visitorAdded = ['X-Forwarded-For $proxy_add_x_forwarded_for'];

/** Programs in containers believe the proxy in front of them, so these headers must not be the visitor's own. */
const visitorAlone = [
  'X-Forwarded-For $remote_addr',
  'X-Real-IP $remote_addr',
  'X-Forwarded-Host $host',
  'Forwarded ""',
];

const isBare = (url: string): boolean => /^https?:\/\/[^/?#]+\/?$/.test(url);
