/** Each site of relais.yaml has one health check, which begins with http. So each application has to be a site, and answer there. */

import { isBlock, readBlocks } from '../../formats/nginx-blocks.ts';
import { readVirtualHost } from '../../formats/virtual-hosts.ts';
import type { WebSite } from './look/web.ts';

interface Part {
  /** A virtual host, with the comments above it. */
  readonly text: string;
  /** Settings for the whole server, before and behind it. */
  readonly around: readonly [string, string];
}

/** Only the last part has something behind its host. */
const cutBehindHosts = ({ server, text }: WebSite): readonly Part[] => {
  const ends =
    server === 'nginx'
      ? readBlocks(text).flatMap((each) => (isBlock(each) && each.words[0] === 'server' ? (each.end ?? 0) + 1 : []))
      : [...text.matchAll(/^[ \t]*<\/VirtualHost>/gim)].map(({ 0: tag, index }) => index + tag.length);
  return ends.map((end, at) => {
    const [part, rest] = [text.slice(ends[at - 1] ?? 0, end), at === ends.length - 1 ? text.slice(end) : ''];
    const start = Math.max(0, part.search(hostStart));
    return isEmpty(part.slice(0, start) + rest)
      ? { text: part + rest, around: ['', ''] }
      : { text: `\n${part.slice(start)}\n`, around: [part.slice(0, start), rest] };
  });
};

const hostStart = /^([ \t]*#.*\n)*[ \t]*(<VirtualHost\b|server\s*\{)/im;

const withoutComments = (text: string): string => text.replaceAll(/^\s*#.*$/gm, '');

const isEmpty = (text: string): boolean => withoutComments(text).trim() === '';

const isOnlyHost = (part: string): boolean =>
  /^\s*(<VirtualHost\b[\s\S]*<\/VirtualHost>|server\s*\{[\s\S]*\})\s*$/i.test(withoutComments(part));

/** Such settings count for all hosts from any file. These do not: what encloses a host, and what has to be read before it. */
const isFreeStanding = (settings: string): boolean => {
  const text = withoutComments(settings);
  let depth = 0;
  for (const [mark] of text.matchAll(/[{}]|^\s*<\/?/gm)) {
    depth += /[}/]/.test(mark) ? -1 : 1;
    if (depth < 0) return false;
  }
  return depth === 0 && !/^\s*(Define|LoadModule|<Macro|Use|Include\w*|log_format)\s/im.test(text);
};

/** As certbot and Debian's default-ssl.conf write it. */
const splitEnclosed = (site: WebSite): readonly WebSite[] | undefined => {
  const [, head, text = ''] =
    /^((?:[ \t]*(?:#.*)?\n)*<IfModule .*\n)([\s\S]*)^<\/IfModule>\n(?:[ \t]*(?:#.*)?\n)*$(?![\s\S])/im.exec(
      site.text,
    ) ?? [];
  if (head === undefined) return undefined;
  const parts = splitSite({ ...site, text });
  return parts.length === 1
    ? [site]
    : parts.map((part) => ({ ...part, text: `${head}${part.text.trimEnd()}\n</IfModule>\n` }));
};

/** Virtual hosts that share a name stay together. One that only redirects stays with the first, as do the settings between them. */
export const splitSite = (site: WebSite): readonly WebSite[] => {
  const enclosed = splitEnclosed(site);
  if (enclosed !== undefined) return enclosed;
  const hosts = cutBehindHosts(site).map((part) => ({ ...part, ...readVirtualHost(site.server, part.text) }));
  if (!hosts.every(({ around }) => around.every(isFreeStanding))) return [site];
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
    const text = hosts
      .flatMap((host) => {
        const [before, behind] = at === 0 ? host.around : [];
        return [before, group.includes(host) ? host.text : '', behind];
      })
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
