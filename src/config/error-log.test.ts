import { describe, expect, it } from 'vitest';
import { apache } from '../subjects/websites/apache/apache.ts';
import { errorLogIn, errorLogOf, errorLogsOf, withOwnLogs } from './error-log.ts';
import { readConfig } from './read-config.ts';

describe('the error log of a site', () => {
  it.each([
    // biome-ignore lint/suspicious/noTemplateCurlyInString: a variable of Apache.
    ['ErrorLog ${APACHE_LOG_DIR}/wiki.log', '/var/log/apache2/wiki.log'],
    ['  errorlog "/srv/log/wiki.log"', '/srv/log/wiki.log'],
    ['server { listen 80; error_log /var/log/nginx/own.log warn; }', '/var/log/nginx/own.log'],
    ['# ErrorLog /var/log/old.log', undefined],
    ['ErrorLog "|/usr/bin/rotatelogs /var/log/wiki.log 86400"', undefined],
    ['ErrorLogFormat /x', undefined],
    ['error_log /dev/null;', undefined],
    ['error_log /var/log/$(reboot);', undefined],
  ])('of %s is %s', (text, log) => expect(errorLogIn(text)).toBe(log));

  it('is the one that its own configuration names, otherwise that of the server', async () => {
    const { config } = readConfig(
      `cluster: c\nnodes: { a: 192.0.2.1, b: 192.0.2.2 }\nfencing: none\nservices:\n  web:\n    address: 192.0.2.9/24
    apache: { sites: { a.test: { root: ./a }, b.test: { conf: ./b.conf }, c.test: { conf: ./c.conf } } }`,
      '/relais.yaml',
    );
    if (config === undefined) throw new Error('the file has faults');
    const read = await withOwnLogs(config, async (file) => (file === '/b.conf' ? 'ErrorLog /srv/b.log' : undefined));
    const sites = read.services[0]?.server?.sites ?? [];
    const logs = ['/var/log/apache2/a.test-error.log', '/srv/b.log', '/var/log/apache2/error.log'];
    expect(sites.map((site) => errorLogOf(apache, site))).toEqual(logs);
    expect(errorLogsOf(apache, sites)).toBe('/var/log/apache2/*-error.log /srv/b.log /var/log/apache2/error.log');
  });
});
