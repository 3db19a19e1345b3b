/**
 * The schema of web sites, for every kind of service that has them. A new field is a line in `siteFields`, with those that make it useless. It also needs a value in
 * `SiteConfig` (makeSite), and the `siteConf` of each server, or `sitesSchema({ FIELD: 'why' })` in a server that cannot offer it. Otherwise as in file-schema.ts.
 */

import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { described, filled, hostName, isNo, lackingFields, path, yesOrNo } from '../../config/schema/fields.ts';
import { migrateSchema } from '../../config/schema/migrate-schema.ts';
import { composeOfSiteSchema } from '../compose/compose-schema.ts';
import { packagedPrograms } from '../packaged/program-list.ts';
import { phpWorkersSchema, siteDatabaseSchema, siteUserSchema, siteValkeySchema } from '../site-users/user-schema.ts';
import { expectSchema, healthPath, url } from './expect-schema.ts';
import { maintenanceSchema } from './front/maintenance.ts';
import { aliasSchema, remedyForSiteName } from './front/wildcards.ts';

const folder = () => path('Write the path of a folder, relative to relais.yaml: ./site.');

/** The page to which `relais drill` writes, to count lost entries. */
const drillSchema = described(
  z.union([
    described(healthPath, 'A page that accepts a form with the field entry, and shows all entries.', '/guestbook.php'),
    z.strictObject({
      page: described(healthPath, 'The page that accepts the form, and shows all entries.', '/guestbook.php'),
      form: described(
        textOf({
          code: 'config/bad-drill-form',
          why: (text) => (/^[\w.~%+&=[\]-]{0,300}=$/.test(text) ? undefined : 'is not a form that ends in a field'),
          pattern: '=$',
          remedy: 'Write the fields as a browser sends them, with the field for the entry last: name=drill&text=',
        }),
        'The fields as a browser sends them. The entry is added after the last one. Default: entry=.',
        'name=drill&text=',
      ).optional(),
    }),
  ]),
  'A page for drills. relais drill writes numbered entries to it during a failure, reads them afterwards, and reports how many were lost.',
  '/guestbook.php',
);

const replacedFile = textOf({
  code: 'config/bad-replaced-file',
  why: (text) =>
    /^\/etc\/(?:apache2\/sites-enabled|nginx\/(?:sites-enabled|conf\.d))\/(?!\.|relais|000-0-relais)[\w.@ -]+$/.test(
      text,
    )
      ? undefined
      : 'is not the configuration of a site',
  pattern: '^/etc/(apache2|nginx)/(sites-enabled|conf\\.d)/[^/]+$',
  remedy: 'Write its whole path in sites-enabled: /etc/apache2/sites-enabled/blog.conf.',
});

const usersRemedy =
  'Write basic-auth: ./shop.htpasswd, and make that file: echo "anna:$(openssl passwd -6)" >>shop.htpasswd';

/** Other tools have USER:PASSWORD in this place, so the message does not quote the value. */
const usersPath = z.string().check(({ value, issues }) => {
  if (!value.includes(':') && path(usersRemedy).safeParse(value).success) return;
  const params = { code: 'config/bad-path', remedy: usersRemedy };
  issues.push({ code: 'custom', input: value, message: 'this is not the path of an htpasswd file.', params });
});

/** The fields that define what visitors get. A site has exactly one of them. */
const answers = ['root', 'program', 'compose', 'proxy', 'redirect', 'conf'] as const;

/** A field that has no effect together with one of these is registered here, with the reason. */
const uselessBeside = z.registry<Partial<Readonly<Record<(typeof answers)[number], string>>>>();

const withoutPhp = {
  compose: 'The containers run their PHP themselves',
  proxy: 'The program behind proxy runs its PHP itself',
  redirect: 'Visitors are redirected to another site',
};

const siteFields = {
  root: described(
    z.union([folder(), z.record(z.string(), folder())]),
    'The folder with the content of the site, relative to relais.yaml. Every node gets a copy. An apply replaces the whole content in one moment. With a map of node → folder, each node has its own content.',
    './site',
  ).optional(),
  program: described(
    z.enum(packagedPrograms.map(({ name }) => name)),
    'Instead of a folder: a program from Debian’s packages. relais installs it, and makes its database, settings, first account and jobs. Its files are replicated to the other nodes.',
    'mediawiki',
  ).optional(),
  public: described(
    textOf({
      code: 'config/bad-public-folder',
      why: (text) =>
        /^(?!.{201})\w[\w.-]*(\/\w[\w.-]*)*$/.test(text) ? undefined : 'is not the path of a folder below root',
      pattern: '^(?!.{201})\\w[\\w.-]*(/\\w[\\w.-]*)*$',
      remedy: 'Write its path below root: public.',
    }),
    'The folder below root that visitors see, for programs such as Laravel and Symfony. The rest of root is copied for the program, with its hidden files (.env).',
    'public',
  )
    .optional()
    .register(uselessBeside, {
      program: 'relais knows the folders of the program',
      compose: 'The containers have their own folders',
      proxy: 'The program behind proxy has its own folder',
      redirect: 'Visitors are redirected to another site',
      conf: 'Your own configuration sets its folder',
    }),
  php: described(yesOrNo(), 'Runs the .php files of root with PHP (php-fpm). Default: no.', 'yes')
    .optional()
    // With conf, the admin's own configuration gets the site's php-fpm.
    .register(uselessBeside, withoutPhp),
  writable: described(
    yesOrNo(),
    'For programs that write into their own folder, as WordPress does with uploads, plugins and updates. The folder belongs to the site’s user, its files are replicated to the other nodes, and every apply keeps them. Default: no.',
    'yes',
  )
    .optional()
    .register(uselessBeside, {
      program: 'relais knows the folders of the program',
      compose: 'The containers have their own folders',
      proxy: 'The program behind proxy has its own folder',
      redirect: 'Visitors are redirected to another site',
      conf: 'Your own configuration sets its folder',
    }),
  user: siteUserSchema.optional().register(uselessBeside, {
    compose: 'The containers have their own users',
    proxy: 'Write User= in the unit of the program behind proxy',
    redirect: 'Visitors are redirected to another site',
  }),
  'php-workers': phpWorkersSchema.optional().register(uselessBeside, withoutPhp),
  valkey: siteValkeySchema.optional().register(uselessBeside, withoutPhp),
  database: siteDatabaseSchema.optional().register(uselessBeside, {
    program: 'Its database has the name of the program',
    compose: 'compose.yaml names the database',
    redirect: 'Visitors are redirected to another site',
  }),
  compose: composeOfSiteSchema.optional(),
  proxy: described(
    url('config/bad-proxy', ['http', 'https'], 'Write the URL of the program on the node: http://127.0.0.1:3000.'),
    'Instead of a folder: the URL of a program on the same node. The web server sends all requests to it.',
    'http://127.0.0.1:3000',
  ).optional(),
  redirect: described(
    url('config/bad-redirect', ['http', 'https'], 'Write the whole URL: https://www.example.org.'),
    'Instead of a folder: the URL to which visitors are redirected. The path that they requested is added.',
    'https://www.example.org',
  ).optional(),
  conf: described(
    path('Write the path of a file, relative to relais.yaml: ./wiki.conf.'),
    'Instead of a folder: your own configuration of this site (a virtual host). relais tests it before it is used. With php: yes, it gets the site’s own PHP.',
    './wiki.conf',
  ).optional(),
  aliases: described(
    z.array(aliasSchema),
    'Other names of the same site. A wildcard such as "*.example.org" stands for all names below that domain.',
    ['www.inform.test'],
  ).optional(),
  default: described(
    yesOrNo(),
    'This site also answers for names that no site has, and at the bare address. Default: yes for the only site of its server, and for a first site that redirects. Otherwise such requests get HTTP 404.',
    'yes',
  ).optional(),
  'basic-auth': described(
    usersPath,
    'Visitors need a password. This is an htpasswd file with the users and their hashes. relais never shows it in a plan or log.',
    './shop.htpasswd',
  )
    .optional()
    .register(uselessBeside, {
      redirect: 'Visitors are redirected to another site',
      conf: 'Ask for the password in your own configuration, with auth_basic (nginx) or AuthType Basic (Apache)',
    }),
  maintenance: maintenanceSchema.optional().register(uselessBeside, {
    conf: 'Answer with 503 in your own configuration, except for the health page',
  }),
  replaces: described(
    z.array(replacedFile),
    'Files of the web server that this site replaces, such as its old configuration in sites-enabled. An apply disables them in the moment in which the site begins.',
    ['/etc/apache2/sites-enabled/blog.conf'],
  ).optional(),
  busy: described(
    path('Write the path of an HTML file, relative to relais.yaml: ./busy.html. Or write: wait.', (text) =>
      text === 'wait' || /[./]/.test(text) ? undefined : 'is neither wait nor the name of an HTML file',
    ),
    'In a traffic spike, visitors who would wait more than 3 seconds get HTTP 503 at once. This is the HTML file that they see. With wait, nobody is refused. Default: a short page in English.',
    './busy.html',
  )
    .optional()
    .register(uselessBeside, { redirect: 'Visitors are redirected to another site' }),
  migrate: migrateSchema.optional(),
  expect: expectSchema.optional(),
  drill: drillSchema.optional(),
};

type Site = z.ZodObject<typeof siteFields, z.core.$strict>;

/** Fields that a server cannot offer for a single site, each with the reason. */
type Lacking = Partial<Readonly<Record<keyof typeof siteFields, string>>>;

const siteWithout = (lacking: Lacking): Site => {
  const fields = Object.entries(siteFields).filter(([name]) => !(name in lacking));
  const site = z.strictObject(Object.fromEntries(fields)) as unknown as Site;
  return site.check(answersOnce, portIsKnown, refuseUseless).register(lackingFields, lacking);
};

type SitePayload = z.core.ParsePayload<z.output<Site>>;

/** The admin's own configuration may have containers behind it. */
const answersIn = (value: SitePayload['value']) =>
  answers.filter((answer) => value[answer] !== undefined && (answer !== 'compose' || value.conf === undefined));

const portIsKnown = ({ value, issues }: SitePayload): void => {
  const { published, replaces } = typeof value.compose === 'object' ? value.compose : ({} as Record<string, never>);
  if (value.compose === undefined || published !== undefined || (value.conf ?? replaces) === undefined) return;
  const message = `needs its port, because ${replaces === undefined ? 'conf sends the visitors' : 'Docker serves'} there.`;
  const remedy = `Write the port ${replaces === undefined ? 'at 127.0.0.1 that your conf names' : 'that compose.yaml publishes'}: compose: { file: ./compose.yaml, published: 8080 }`;
  issues.push({
    code: 'custom',
    input: value.compose,
    path: ['compose'],
    message,
    params: { code: 'config/no-published-port', remedy },
  });
};

const answersOnce = ({ value, issues }: SitePayload): void => {
  const given = answersIn(value);
  if (given.length === 1) return;
  const message =
    given.length === 0
      ? 'does not define what visitors get.'
      : `has ${given.join(' and ')}, but a site can have only one of them.`;
  const remedy =
    'Write one of root (a folder), program (a package of Debian), compose (containers), proxy (a program on the node), redirect, or conf (your own virtual host).';
  issues.push({ code: 'custom', input: value, message, params: { code: 'config/site-of-one-kind', remedy } });
};

const refuseUseless = ({ value, issues }: SitePayload): void => {
  const [answer, ...others] = answersIn(value);
  if (answer === undefined || others.length > 0) return;
  for (const [field, schema] of Object.entries(siteFields)) {
    const written = value[field as keyof typeof value];
    const why = uselessBeside.get(schema)?.[answer];
    if (why === undefined || written === undefined || isNo(written)) continue;
    issues.push({
      code: 'custom',
      input: written,
      path: [field],
      message: `has no effect on a site with ${answer}.`,
      params: { code: 'config/field-without-root', remedy: `Remove ${field}. ${why}.` },
    });
  }
};

/** @param lacking fields of a site that this server cannot offer, each with the reason: `{ php: 'Tiny runs no programs' }` */
export const sitesSchema = (lacking: Lacking = {}) =>
  described(
    filled(
      z.record(hostName('config/bad-server-name', remedyForSiteName), siteWithout(lacking)),
      'config/no-site',
      'there is no site in it.',
      'Add a site with its folder: inform.test: { root: ./site }.',
    ),
    'The web sites, by the names that visitors type.',
    { 'inform.test': { root: './site' } },
  );

export const packagesSchema = described(
  z.array(
    textOf({
      code: 'config/bad-package',
      why: (text) => (/^[a-z0-9][a-z0-9+.-]{1,100}$/.test(text) ? undefined : 'is not the name of a Debian package'),
      pattern: '^[a-z0-9][a-z0-9+.-]+$',
      remedy: 'Write its name as for apt-get: php-mysql.',
    }),
  ),
  'Other Debian packages that the sites need.',
  ['php-mysql'],
);

export type SitesContent = z.output<ReturnType<typeof sitesSchema>>;
