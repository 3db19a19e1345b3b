/** The lines by which nginx and Apache hold a site's requests in a move. Health checks pass. See src/node/relais/hand_over/pauses.py. */
import type { Served } from '../../config/served.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { gateName } from '../../config/site-names.ts';
import { apacheRefusal, isVisitor, nginxRefusal } from '../visitors/servers.ts';
import { gatedIn, gatesFolder } from './gates.ts';

const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `    ${line}`);

/** For the block `http`. */
export const nginxGatesMap = `map $relais_logged $relais_gates { 1 ${gatesFolder}; default /dev/null; }\n`;

/**
 * They come last in a server block, because nginx skips its further `if`s. It runs these again after an internal redirect, which must not wait twice.
 * `auth_request` would be shorter, but lets everybody in where the admin has `satisfy any`.
 * @param onward continues with a request whose path was `$relais_uri`
 */
export const nginxGate = (service: Served, site: SiteConfig, onward: readonly string[]): readonly string[] => {
  if (gatedIn(service, site) === 'none') return [];
  const name = gateName(site);
  return [
    '# In a move, requests wait here until the data of this site have arrived.',
    `if (-e $relais_gates/${name}.closed) { set $relais_gates /dev/null; set $relais_uri $uri; rewrite ^ /.relais-gate last; }`,
    'location = /.relais-gate {',
    ...indented([
      'internal; auth_basic off; error_log /dev/null crit;',
      'proxy_pass_request_headers off; proxy_pass_request_body off; proxy_request_buffering on; proxy_cache off;',
      `proxy_pass http://unix:${gatesFolder}/${name}.room:/; proxy_read_timeout 60s;`,
      'recursive_error_pages on; error_page 502 504 = @relais-gate;',
    ]),
    '}',
    'location @relais-gate {',
    ...indented(['open_file_cache off;', `if (-e ${gatesFolder}/${name}.closed) { ${nginxRefusal(site)} }`, ...onward]),
    '}',
  ];
};

/** Apache evaluates the <If> of a virtual host before it looks for any file. */
export const apacheGate = (service: Served, site: SiteConfig): readonly string[] => {
  const [gated, path] = [gatedIn(service, site), `${gatesFolder}/${gateName(site)}`];
  if (gated === 'none') return [];
  const lines = [
    '# In a move, file() waits until the data of this site have arrived.',
    `<If "-f '${path}.closed' && ${isVisitor(site)} && file('${path}.room') == '' && -f '${path}.closed'">`,
    ...indented(apacheRefusal(site)),
    '</If>',
  ];
  return gated === 'all' ? lines : [String.raw`<FilesMatch "\.ph(?:p|tml)$">`, ...indented(lines), '</FilesMatch>'];
};
