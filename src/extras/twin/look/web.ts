/** Web servers, their sites, and PHP. */
import { programText } from '../../../command/program-text.ts';
import { namesOfHost, readVirtualHost, type VirtualHost } from '../../../formats/virtual-hosts.ts';
import { configuredKinds } from '../../../subjects/service-kinds.ts';
import { lookBy, poolsProgram, type Rows } from './rows.ts';
import { hideSecrets } from './secrets.ts';

export interface WebSite extends VirtualHost {
  readonly server: 'apache' | 'nginx';
  readonly file: string;
  /** The certificate that it names. */
  readonly certificate?: string;
  /** The whole file. It may contain secrets, so nobody prints it. */
  readonly text: string;
}

interface Web {
  readonly servers: readonly { readonly name: string; readonly version: string; readonly isRunning: boolean }[];
  readonly sites: readonly WebSite[];
}

const dumps = new Map(configuredKinds.flatMap(({ name, configuration: { dump } }) => (dump ? [[name, dump]] : [])));

const readWeb = (rows: Rows): Web => {
  const ofServers = rows('dump', 2).flatMap(([server = '', output = '']) =>
    (dumps.get(server)?.virtualHostsIn(output) ?? []).map(namesOfHost),
  );
  const byName = Map.groupBy(
    ofServers.flatMap((names) => names.map((name) => ({ name, names }))),
    ({ name }) => name,
  );
  const withIncluded = (own: readonly string[]): readonly string[] => {
    const hosts = new Set(own.flatMap((name) => byName.get(name) ?? []).map(({ names }) => names));
    return [...new Set([own, ...hosts].flat())].filter((name) => name !== '_' && name !== '');
  };
  return {
    servers: rows('server', 3).map(([name = '', version = '', state]) => {
      return { name: name === 'apache2' ? 'apache' : name, version, isRunning: state === 'active' };
    }),
    sites: rows('site', 3).flatMap(([program, file = '', text = '']) => {
      const server = program === 'nginx' ? 'nginx' : 'apache';
      const certificate = /^\s*(?:ssl_certificate|SSLCertificateFile)\s+"?([^\s";]+)/im.exec(text)?.[1];
      const host = readVirtualHost(server, text);
      // A file of nginx without a server block has settings for all sites.
      if (server === 'nginx' && !/^\s*server\b/m.test(text)) return [];
      return [
        {
          ...host,
          names: withIncluded(host.names),
          server,
          file,
          text,
          ...(certificate !== undefined && { certificate }),
        },
      ];
    }),
  };
};

export const web = lookBy(
  'web servers',
  programText(import.meta.url, './web.pl'),
  readWeb,
  [...dumps].flatMap(([name, { command }]) => [name, command]),
);

interface Php {
  readonly version: string;
  /** `apache2` is PHP inside Apache, `fpm` its own program. */
  readonly runsAs: readonly string[];
  readonly modules: readonly string[];
  readonly pools: readonly {
    readonly name: string;
    readonly user: string;
    readonly listen: string;
    /** Its own `session.save_path`, or ''. */
    readonly sessions: string;
  }[];
  /** Where the pools have their sockets, logs and temporary files. */
  readonly workFolders: readonly string[];
  /** Settings in php.ini that differ from Debian's. */
  readonly settings: readonly { readonly runsAs: string; readonly name: string; readonly value: string }[];
}

export const php = lookBy('PHP', poolsProgram + programText(import.meta.url, './php.pl'), (rows): readonly Php[] => {
  const of = <T>(kind: string, width: number, version: string, read: (fields: readonly string[]) => T): readonly T[] =>
    rows(kind, width)
      .filter(([each]) => each === version)
      .map(([, ...fields]) => read(fields));
  return [...new Set(rows('runs', 1).map(([version = '']) => version))].map((version) => ({
    version,
    runsAs: of('runs', 3, version, ([way = '', state]) => (state === 'active' ? way : '')).filter(Boolean),
    modules: [...new Set(of('module', 3, version, ([, name = '']) => name))].toSorted(),
    pools: of('pool', 5, version, ([name = '', user = '', listen = '', sessions = '']) => ({
      name,
      user,
      listen,
      sessions,
    })),
    workFolders: [...new Set(of('work', 2, version, ([path = '']) => path))],
    settings: of('setting', 4, version, ([runsAs = '', name = '', value = '']) => {
      return { runsAs, name, value: hideSecrets(`${name}=${value}`).slice(name.length + 1) };
    }),
  }));
});
