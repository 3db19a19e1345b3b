/** Each site of relais.yaml has one health check, which begins with http. So each application has to be a site, and answer there. */

import { isBlock, readBlocks } from '../../formats/nginx-blocks.ts';
import { readVirtualHost } from '../../formats/virtual-hosts.ts';
import type { WebSite } from './look/web.ts';

/** The text of each virtual host, with all since the one before it. The last one has the rest. */
const cutBehindHosts = ({ server, text }: WebSite): readonly string[] => {
  const ends =
    server === 'nginx'
      ? readBlocks(text).flatMap((each) => (isBlock(each) && each.words[0] === 'server' ? (each.end ?? 0) + 1 : []))
      : [...text.matchAll(/^[ \t]*<\/VirtualHost>/gim)].map(({ 0: tag, index }) => index + tag.length);
  return ends.map((end, at) => text.slice(ends[at - 1] ?? 0, at === ends.length - 1 ? undefined : end));
};

/** Anything else might be needed by the others, or enclose them. */
const isOnlyHost = (part: string): boolean =>
  /^\s*(<VirtualHost\b[\s\S]*<\/VirtualHost>|server\s*\{[\s\S]*\})\s*$/i.test(part.replaceAll(/^\s*#.*$/gm, ''));

/** Virtual hosts that share a name stay together. One that only redirects stays with the first. */
export const splitSite = (site: WebSite): readonly WebSite[] => {
  const hosts = cutBehindHosts(site).map((text) => ({ text, ...readVirtualHost(site.server, text) }));
  const groups: (typeof hosts)[] = [];
  for (const host of hosts) {
    const near = groups.filter((each) => each.some(({ names }) => names.some((name) => host.names.includes(name))));
    if (near.length > 1 || host.names.length === 0 || !isOnlyHost(host.text)) return [site];
    if (near[0] === undefined) groups.push([host]);
    else near[0].push(host);
  }
  const [first, ...others] = groups.filter((group) => group.some(({ text }) => servesContent.test(text)));
  if (first === undefined || others.length === 0) return [site];
  const named = new Set(others.flat().flatMap(({ names }) => names));
  return [hosts.filter((host) => !others.flat().includes(host)), ...others].map((group, at) => {
    const text = group
      .map((each) => each.text)
      .join('')
      .replace(/^\s*\n/, '');
    const own = readVirtualHost(site.server, text);
    const names = at > 0 ? own.names : [...(first[0]?.names ?? []), ...site.names.filter((name) => !named.has(name))];
    return { ...site, ...own, names: [...new Set(names)], text };
  });
};

const servesContent = /^[^#\n]*\b(root|alias|\w+_pass|DocumentRoot|ProxyPass\w*|\w*ScriptAlias)\s/im;

/** For a site that has only https. Otherwise its check would get the page of another site. */
export const withRedirect = (server: WebSite['server'], name: string, conf: string): string => {
  const listens = conf.match(server === 'nginx' ? /(?<=^[^#\n]*\blisten\s)[^;]*/gm : /(?<=^\s*<VirtualHost\s)[^>]*/gim);
  if (
    !listens
      ?.flatMap((each) => (server === 'nginx' ? each : each.trim().split(/\s+/)))
      .every((each) => /\b443\b/.test(each))
  )
    return conf;
  const host =
    server === 'nginx'
      ? `server {\n  listen 80;\n  server_name ${name};\n  return 301 https://$host$request_uri;\n}`
      : `<VirtualHost *:80>\n  ServerName ${name}\n  Redirect / https://${name}/\n</VirtualHost>`;
  return `${conf}\n# Added by relais twin: health checks begin with http.\n${host}\n`;
};
