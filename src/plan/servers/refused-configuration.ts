/** Finds a remedy for a configuration that a server rejects, from the server's error message. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { ConfigurationFault, ConfiguredKind } from '../../subjects/service-kind.ts';
import { pemFile } from '../../subjects/websites/sites.ts';

export const remedyForRefusal = (
  { output }: ConfigurationFault,
  kind: ConfiguredKind,
  { services }: Pick<ClusterConfig, 'services'>,
): string => {
  const service = services.find(({ server }) => server?.kind === kind.name);
  const beside = service?.server?.conf === undefined ? 'next to sites' : 'next to conf';
  const pem = pemFile(kind, { name: service?.name ?? 'SERVICE' });
  const rule = rules.find(({ words }) => words.test(output));
  return (
    rule?.remedy({ output, kind, beside, pem }) ??
    `Compare that line with the manual of ${kind.title}, for Debian’s version. If a package is missing, add it ${beside}: packages: [NAME]`
  );
};

interface About {
  readonly output: string;
  readonly kind: ConfiguredKind;
  readonly beside: string;
  /** The path of relais's certificate on a node. */
  readonly pem: string;
}

interface Rule {
  readonly words: RegExp;
  readonly remedy: (about: About) => string;
}

const ownCertificate = ({ kind, pem }: About): string =>
  `Let relais copy the certificate. Add next to address: tls: { cert: ./site.pem, key: ./site.key }. Then write here, in place of the lines for certificate and key: ${kind.configuration.certificateLines(pem)}`;

/** A path for a log or a cache, whose folder does not exist. */
const missingFolder =
  /(?:open|mkdir)\(\) "(\/[^"]+)\/[^/"]+\/?" failed \(2: |Cannot access directory '(\/[^']+?)\/?' for /;

/** The remedy for a missing folder of logs or caches. */
export const createFolder = (folder: string): string =>
  `Create the folder on each node: mkdir -p ${folder}. Or write a path that exists there, such as /var/log.`;

/** As nginx, Apache and HAProxy report it. */
const unknownWord = /unknown directive "([^"]+)"|Invalid command '([^']+)'|unknown keyword '([^']+)'/i;

/** The first rule that matches is used. */
const rules: readonly Rule[] = [
  {
    words: /"(user|worker_\w+|events|http|pid|daemon|load_module)" directive is not allowed here/,
    remedy: () =>
      'Write only the content of http { }: the server block of this site, and the upstream and map blocks that it needs.',
  },
  {
    words: /directive is not allowed here/,
    remedy: () => 'Move it to the right block. nginx’s manual names the allowed blocks under "Context".',
  },
  {
    words: /\/etc\/letsencrypt\//,
    remedy: (about) =>
      about.kind.acme === undefined
        ? ownCertificate(about)
        : `Remove the lines that certbot added, because /etc/letsencrypt is on no node. Let relais get the certificate. Add next to address: tls: auto. Then write here: ${about.kind.configuration.certificateLines(about.pem)}`,
  },
  {
    words: /cannot load certificate|SSL certificate|SSLCertificate\w*File: file|BIO_new_file/,
    remedy: ownCertificate,
  },
  {
    words: /invalid number of arguments|unexpected "[{}]"|unexpected end of file/,
    remedy: () => 'Check for a missing semicolon or brace, here or in the line before.',
  },
  {
    words: /a duplicate default server/,
    remedy: () => 'Remove default_server here. The first site of relais.yaml answers for unknown names.',
  },
  {
    words: /duplicate listen options/,
    remedy: () => 'Keep only the port and ssl behind listen here: another site has its further options already.',
  },
  {
    words: /"server_names_hash_bucket_size" directive is duplicate/,
    remedy: () => 'Remove your own line on each node, usually in /etc/nginx/nginx.conf: relais sets it for long names.',
  },
  {
    words: /directive is duplicate|duplicate (upstream|location)/,
    remedy: () => 'Remove one of the two. An included file may have it, too.',
  },
  {
    words: /host not found in upstream|could not resolve address/,
    remedy: () =>
      'Write the address instead of the name (127.0.0.1 for a program on the node): the server does not start with a name that a node can’t resolve.',
  },
  {
    words: /zero size shared memory zone|unknown (log format|"\w+" variable)/,
    remedy: () => 'Also add the line that defines it (limit_req_zone, log_format, map), above server { } in this file.',
  },
  {
    words:
      /\/etc\/(nginx|apache2|haproxy)\/\S+.*(No such file|failed|not found)|Could not open configuration file|No matches for/i,
    remedy: () => 'Write the lines of that file here. relais does not copy included files to the nodes.',
  },
  {
    words: missingFolder,
    remedy: ({ output }) => createFolder(missingFolder.exec(output)?.slice(1).find(Boolean) ?? ''),
  },
  {
    words: unknownWord,
    remedy: ({ output, kind, beside }) =>
      kind.configuration.remedyForUnknown(unknownWord.exec(output)?.slice(1).find(Boolean) ?? '', beside),
  },
];
