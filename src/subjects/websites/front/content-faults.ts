/** Finds mistakes in the admin's htpasswd files, and rules in .htaccess that do not work with a password or behind a proxy. */
import { quote } from '../../../command/quote.ts';
import { type Risk, refuseRisks } from '../../../config/accept.ts';
import type { ClusterConfig, TlsConfig } from '../../../config/cluster-config.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';
import type { ControllerContent } from '../../service-kind.ts';
import { userLines } from './basic-auth.ts';

export const frontFaults = ({ services, accept }: ClusterConfig, content: ControllerContent): readonly Diagnostic[] =>
  services.flatMap(({ server, tls }) =>
    (server?.sites ?? []).flatMap((site) => [
      ...usersFaults(site, content),
      ...(server?.kind === 'apache' ? accessRuleFaults(site, content) : []),
      ...(site.basicAuth && tls?.http !== 'redirect' && !site.isBehindProxy
        ? refuseRisks(accept, [unencrypted(site, tls)])
        : []),
    ]),
  );

/** The salted hashes that both servers know: apr1, and bcrypt and SHA-2 of crypt(5). */
const hashes = [
  /^\$apr1\$[^$\s]{1,8}\$[./A-Za-z\d]{22}$/,
  /^\$2[aby]\$\d\d\$[./A-Za-z\d]{53}$/,
  /^\$5\$(rounds=\d+\$)?[^$\s]{1,16}\$[./A-Za-z\d]{43}$/,
  /^\$6\$(rounds=\d+\$)?[^$\s]{1,16}\$[./A-Za-z\d]{86}$/,
];

/** nginx hashes in its event loop (ngx_http_auth_basic_module.c). Each step doubles the time; htpasswd uses 5, and PHP 12. */
const mostBcryptCost = 12;

/** No message quotes the file: a wrong line may be a password. */
const usersFaults = ({ basicAuth, filePlaces }: SiteConfig, { secretOf }: ControllerContent): readonly Diagnostic[] => {
  if (basicAuth === undefined) return [];
  const { file } = basicAuth;
  const place = filePlaces?.get(file);
  const add = `echo "anna:$(openssl passwd -6)" >>${quote(file)}`;
  const lines = userLines(secretOf(file).reveal());
  if (lines.length === 0)
    return [fault('site/no-user', { place, message: `${file} has no user.`, remedy: `To add the user anna: ${add}` })];
  const firstLines = new Map(lines.map(({ text, line }) => [text.split(':')[0], line] as const).toReversed());
  const faults = lines.flatMap(({ text, line }) => {
    const [user = '', hash = ''] = text.split(':');
    if (!/^\P{C}{1,255}(?<!\s)$/u.test(user) || !hashes.some((form) => form.test(hash)))
      return fault('site/bad-user', {
        place,
        message: `Line ${line} of ${file} is not a user with a hashed password (bcrypt, SHA-2 or apr1).`,
        remedy: `Remove that line. Then, for the user anna: ${add}`,
      });
    if (Number(/^\$2.\$(\d\d)/.exec(hash)?.[1]) > mostBcryptCost)
      return fault('site/slow-hash', {
        place,
        message: `The hash in line ${line} of ${file} has a bcrypt cost above ${mostBcryptCost}. The web server computes it for each request, and other visitors wait meanwhile.`,
        remedy: `Remove that line. Then, for the user anna: ${add}`,
      });
    if (firstLines.get(user) === line) return [];
    return fault('site/user-twice', {
      place,
      message: `Lines ${firstLines.get(user)} and ${line} of ${file} have the same user. Only the first password would work.`,
      remedy: 'Remove the line with the old password.',
    });
  });
  // With more, it is probably the wrong file.
  return faults.slice(0, 5);
};

const accessRuleFaults = (site: SiteConfig, { accessRulesOf }: ControllerContent): readonly Diagnostic[] => {
  const { serverName, place } = site;
  const rules = [...new Set(site.roots.values())].map((root) => accessRulesOf(root)).join('\n');
  const directive = /^[ \t]*(AuthType|AuthUserFile|Satisfy[ \t]+any)\b/im.exec(rules)?.[1];
  const ownPassword = fault('site/htaccess-password', {
    place,
    message: `A .htaccess of ${serverName} has ${directive}, which can't be combined with basic-auth.`,
    remedy: 'Remove the lines with Auth… and Satisfy from it, or remove basic-auth.',
  });
  const asksConnection =
    /^[ \t]*RewriteCond[ \t]+"?%\{(HTTPS|REQUEST_SCHEME|SERVER_PORT)\}"?[ \t]+"?(!|=?off|\^?80|=?http\b)/im;
  const loop = warning('site/htaccess-https', {
    place,
    message: `A .htaccess of ${serverName} tests for https. If the proxy connects by http, its redirect never ends.`,
    remedy: 'Add above its RewriteRule: RewriteCond %{ENV:HTTPS} !=on',
  });
  return [
    ...(site.basicAuth && directive !== undefined ? [ownPassword] : []),
    ...(site.isBehindProxy && asksConnection.test(rules) && !/ENV:HTTPS|X-Forwarded-Proto/i.test(rules) ? [loop] : []),
  ];
};

const unencrypted = ({ serverName, place }: SiteConfig, tls: TlsConfig | undefined): Risk => ({
  ...{ name: `password-unencrypted:${serverName}`, code: 'site/password-unencrypted' },
  place,
  message: `${serverName} asks for its password over http, where others can read it.`,
  remedy: tls === undefined ? 'Add next to address: tls: auto, or tls: own.' : 'Remove redirect: no from tls.',
});
