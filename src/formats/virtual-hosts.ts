/** Reads what a file of nginx's or Apache's sites-enabled serves: a folder, a program, or something more complex. */

export interface VirtualHost {
  /** Its host names. Empty if it answers for all names. */
  readonly names: readonly string[];
  /** `own`: it has settings that relais cannot describe. */
  readonly serves:
    | { readonly kind: 'folder'; readonly folder: string }
    | { readonly kind: 'program'; readonly url: string }
    | { readonly kind: 'own'; readonly folders: readonly string[] }
    /** Only redirects to other virtual hosts, for example from http to https. */
    | { readonly kind: 'nothing' };
}

interface Language {
  /** Splits the text into directives, with one space between words. */
  readonly split: (text: string) => readonly string[];
  readonly names: RegExp;
  readonly folder: RegExp;
  readonly program: RegExp;
  /** Directives that relais's own virtual hosts also have or do not need. */
  readonly usual: RegExp;
}

const languages: Readonly<Record<'apache' | 'nginx', Language>> = {
  nginx: {
    split: (text) => text.replaceAll(/(^|\s)#.*$/gm, '').split(/[;{}]/),
    names: /^server_name (.*)$/,
    folder: /^root "?([^"$]+)"?$/,
    program: /^proxy_pass (http:\/\/[^$\s]+?)\/?$/,
    usual: new RegExp(
      [
        '^(server|listen .*|index .*index\\.html.*|location /|try_files \\$uri \\$uri/ =404|(access|error)_log .*|server_tokens .*|http2 on',
        'ssl_.*|include /etc/letsencrypt/.*|proxy_http_version 1\\.1|proxy_cache_bypass \\$http_upgrade',
        'proxy_set_header (Host|X-Real-IP|X-Forwarded-For|X-Forwarded-Proto|Upgrade|Connection) .*',
        'location ~ /\\\\\\.(ht|well-known).*|deny all|if \\(\\$host = [^ ]+\\)|return 404|return 301 https://\\$(host|server_name)\\$request_uri)$',
      ].join('|'),
    ),
  },
  apache: {
    split: (text) =>
      text
        .replaceAll(/\\\n/g, ' ')
        .replaceAll(/^\s*#.*$/gm, '')
        .split('\n'),
    names: /^Server(?:Name|Alias) (.*)$/i,
    folder: /^DocumentRoot "?([^"]+)"?$/i,
    program: /^ProxyPass \/ "?(http:\/\/[^\s"]+?)\/?"?$/i,
    usual: new RegExp(
      [
        '^(</?(VirtualHost|IfModule|Directory)\\b.*>|ServerAdmin .*|(Error|Custom)Log .*|LogLevel .*|ServerSignature .*|DirectoryIndex .*index\\.html.*',
        'Options .*|AllowOverride .*|Require all granted|Order allow,deny|Allow from all',
        'ProxyPassReverse / .*|ProxyPreserveHost On|ProxyRequests Off|RequestHeader set X-Forwarded-Proto .*',
        'SSL(Engine|Certificate\\w*|Options) .*|<FilesMatch "\\\\\\.\\(cgi\\|shtml\\|phtml\\|php\\)\\$">|</FilesMatch>|Include /etc/letsencrypt/.*',
        'Redirect (permanent|301) / https://.*|RewriteEngine on|RewriteCond %\\{SERVER_NAME\\} =.*|RewriteRule \\^ https://%\\{SERVER_NAME\\}.*)$',
      ].join('|'),
      'i',
    ),
  },
};

export const readVirtualHost = (server: 'apache' | 'nginx', text: string): VirtualHost => {
  const { split, ...known } = languages[server];
  const directives = split(text)
    .map((each) => each.trim().replaceAll(/\s+/g, ' '))
    .filter((each) => each !== '');
  const valuesOf = (pattern: RegExp): readonly string[] => [
    ...new Set(directives.flatMap((each) => pattern.exec(each)?.[1] ?? [])),
  ];
  const names = [...new Set(valuesOf(known.names).flatMap((each) => each.split(' ')))].filter((name) => name !== '_');
  const [folders, programs] = [valuesOf(known.folder), valuesOf(known.program)];
  const isUsual = directives.every((each) =>
    [known.names, known.folder, known.program, known.usual].some((pattern) => pattern.test(each)),
  );
  const [folder, url] = [folders[0], programs[0]];
  if (!isUsual || folders.length > 1 || programs.length > 1) return { names, serves: { kind: 'own', folders } };
  // If a program answers all requests, the folder is only a remainder of Debian's example.
  if (url !== undefined) return { names, serves: { kind: 'program', url } };
  return { names, serves: folder === undefined ? { kind: 'nothing' } : { kind: 'folder', folder } };
};

interface ProgramPort {
  readonly port: string;
  /** From 1. */
  readonly line: number;
}

/** Returns the ports of this machine to which nginx or Apache passes requests, each once. */
export const programPorts = (text: string): readonly ProgramPort[] => {
  const found = text.split('\n').flatMap((each, at) => {
    const passes =
      /^\s*[^#]*?\b(?:\w+_pass|server|ProxyPass(?:Match)?|BalancerMember|RewriteRule|SetHandler)\s(.*)$/i.exec(each);
    return [...(passes?.[1] ?? '').matchAll(/(?:127\.0\.0\.1|(?<![\d.])0\.0\.0\.0|localhost|\[::1?\]):(\d+)/g)].map(
      ([, port = '']) => ({
        port,
        line: at + 1,
      }),
    );
  });
  return [...Map.groupBy(found, ({ port }) => port).values()].flatMap(([first]) => first ?? []);
};

export const namingDirectives = ['server_name', 'servername', 'serveralias'];

/** @param host the words of each of its directives */
export const namesOfHost = (host: readonly (readonly string[])[]): readonly string[] =>
  host.flatMap(([name = '', ...values]) => (namingDirectives.includes(name.toLowerCase()) ? values : []));
