import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import type { ConfiguredKind } from '../../subjects/service-kind.ts';
import { configuredKinds } from '../../subjects/service-kinds.ts';
import { remedyForRefusal } from './refused-configuration.ts';

const site = 'sites: { a.test: { conf: ./a.conf } }';

/** @param words as the servers of Debian 12 printed them. */
const remedy = (name: string, words: string): string => {
  const kind = configuredKinds.find((each) => each.name === name) as ConfiguredKind;
  const { config } = readConfig(
    `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services: { web: { address: 192.0.2.20/24, ${name}: { ${name === 'haproxy' ? 'conf: ./haproxy.cfg' : site} } } }
`,
    'relais.yaml',
  );
  return remedyForRefusal(kind.configuration.readFault(words), kind, config!);
};

it.each([
  [
    'nginx',
    'nginx: [emerg] cannot load certificate "/etc/letsencrypt/live/x/fullchain.pem": BIO_new_file() failed (SSL: …)',
    /certbot.*tls: auto.*ssl_certificate \/etc\/nginx\/relais\/web\.pem;/,
  ],
  [
    'nginx',
    'nginx: [emerg] open() "/etc/letsencrypt/options-ssl-nginx.conf" failed (2: No such file or directory) in /etc/nginx/a:5',
    /certbot/,
  ],
  ['nginx', 'nginx: [emerg] cannot load certificate "/srv/x.pem": BIO_new_file() failed', /tls: \{ cert: .*key: /],
  ['nginx', 'nginx: [emerg] "user" directive is not allowed here in /etc/nginx/a:1', /content of http \{ \}/],
  ['nginx', 'nginx: [emerg] "ssl_certificate" directive is not allowed here in /etc/nginx/a:1', /Context/],
  [
    'nginx',
    'nginx: [emerg] unknown directive "more_set_headers" in /etc/nginx/a:1',
    /\[libnginx-mod-http-headers-more-filter\]/,
  ],
  ['nginx', 'nginx: [emerg] unknown directive "liste" in /etc/nginx/a:1', /spelling/],
  ['nginx', 'nginx: [emerg] invalid number of arguments in "root" directive in /etc/nginx/a:3', /semicolon/],
  [
    'nginx',
    'nginx: [emerg] open() "/etc/nginx/snippets/x.conf" failed (2: No such file or directory) in /a:1',
    /does not copy/,
  ],
  [
    'nginx',
    'nginx: [emerg] mkdir() "/var/nginx/forum" failed (2: No such file or directory)',
    /mkdir -p \/var\/nginx\. /,
  ],
  [
    'apache',
    "(2)No such file or directory: AH02291: Cannot access directory '/var/forum/' for error log of vhost defined at /a:25",
    /mkdir -p \/var\/forum\. /,
  ],
  ['nginx', 'nginx: [emerg] "client_max_body_size" directive is duplicate in /etc/nginx/a:1', /one of the two/],
  ['apache', "AH00526: Syntax error on line 3 of /a:\nInvalid command 'Foo', perhaps misspelled", /modules: \[NAME\]/],
  [
    'apache',
    "AH00526: Syntax error on line 3 of /a:\nSSLCertificateFile: file '/srv/x.crt' does not exist or is empty",
    /SSLCertificateFile \/etc\/apache2\/relais\/web\.pem/,
  ],
  [
    'haproxy',
    "[ALERT] (76) : config : parsing [h.cfg:3] : 'bind :443' in section 'frontend' : unable to stat SSL certificate from file '/etc/letsencrypt/live/x.pem' : No such file or directory.",
    /tls: \{ cert: .*crt \/etc\/haproxy\/relais\/web\.pem/,
  ],
  [
    'haproxy',
    "[ALERT] (77) : config : parsing [h.cfg:4] : unknown keyword 'foo' in 'frontend' section",
    /HAProxy does not know/,
  ],
])('names the remedy that fits: %s, %s', (kind, words, expected) => {
  expect(remedy(kind, words)).toMatch(expected);
});
