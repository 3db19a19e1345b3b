/** Visitors of the programs of `program:`. They use the forms that people use. */
import { type Browser, find, hiddenFields, type Page } from './browser.ts';
import { picture, sameBytes, type Visitor } from './visitor.ts';

const pageWith = (path: string, words: string | RegExp) => async (ask: Browser) => {
  const page = await ask(path);
  find(page, words);
  return page;
};

/** Sends the form of a page, with its hidden fields. */
const send = async (ask: Browser, from: string, to: string, form: Readonly<Record<string, string>>): Promise<Page> =>
  await ask(to, { form: { ...hiddenFields(await ask(from)), ...form } });

const textsOf = ({ text }: Page, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) =>
    found
      .replaceAll(/<[^>]*>/g, ' ')
      .replaceAll(/\s+/g, ' ')
      .trim(),
  );

const wordpress: Visitor = {
  site: 'blog.test',
  program: 'wordpress',
  closed: ['/.htaccess', '/.user.ini', '/wp-content/uploads/x.php', '/wp-content/../settings.php'],
  logIn: (ask, pwd) => send(ask, '/wp-login.php', '/wp-login.php', { log: 'admin', pwd }),
  start: pageWith('/wp-admin/profile.php', 'Howdy'),
  enter: async (ask, name) => {
    const headers = { 'x-wp-nonce': (await ask('/wp-admin/admin-ajax.php?action=rest-nonce')).text };
    const file = picture(name, 900);
    const media = await ask('/wp-json/wp/v2/media', { headers, form: { file } });
    const post = await ask('/wp-json/wp/v2/posts', { headers, form: { title: name, status: 'publish' } });
    find(media, 'source_url');
    find(post, '"link"');
    return async () => {
      sameBytes(await ask(new URL(JSON.parse(media.text).source_url).pathname), file);
      find(await ask(new URL(JSON.parse(post.text).link).pathname), `<title>${name}`);
    };
  },
  complaints: async (ask) => {
    const page = await ask('/wp-admin/site-health.php');
    const { direct } = JSON.parse(find(page, /var SiteHealth = (.*);/)).site_status as {
      direct: readonly { status: string; label: string }[];
    };
    return direct.flatMap(({ status, label }) => (status === 'critical' ? [label] : []));
  },
};

const api = (ask: Browser, form: Parameters<Browser>[1] & object) => ask('/api.php?format=json', form);

const mediawiki: Visitor = {
  site: 'wiki.test',
  program: 'mediawiki',
  closed: ['/mw-config/index.php', '/maintenance/eval.php', '/includes/Setup.php', '/images/.htaccess'],
  logIn: (ask, wpPassword) =>
    send(ask, '/index.php/Special:UserLogin', '/index.php/Special:UserLogin', { wpName: 'Admin', wpPassword }),
  start: pageWith('/index.php/Main_Page', '"wgUserName":"Admin"'),
  enter: async (ask, name) => {
    const token = JSON.parse((await api(ask, { form: { action: 'query', meta: 'tokens' } })).text).query.tokens
      .csrftoken;
    const file = picture(name, 900);
    const upload = await api(ask, { form: { action: 'upload', filename: file.name, file, token } });
    find(upload, '"result":"Success"');
    const text = `This is ${name}. [[File:${file.name}|100px]]`;
    find(await api(ask, { form: { action: 'edit', title: name, text, token } }), '"result":"Success"');
    return async () => {
      const page = await pageWith(`/index.php/${name}`, `This is ${name}.`)(ask);
      find(await ask(find(page, /src="(\/images\/thumb[^"]*)"/)), 'PNG');
      sameBytes(await ask(new URL(JSON.parse(upload.text).upload.imageinfo.url).pathname), file);
    };
  },
  ownCheck: {
    run: 'cd /var/lib/mediawiki && php maintenance/install.php --env-checks',
    says: /The environment has been checked. You can install MediaWiki/,
  },
};

const dokuwiki: Visitor = {
  site: 'notes.test',
  program: 'dokuwiki',
  closed: ['/bin/indexer.php', '/inc/init.php', '/.htaccess.dist'],
  logIn: (ask, p) => ask('/doku.php', { form: { do: 'login', u: 'admin', p } }),
  start: pageWith('/doku.php?id=start', 'Logged in as'),
  enter: async (ask, name) => {
    const fields = hiddenFields(await ask(`/doku.php?id=${name}&do=edit`));
    const file = picture(name, 900);
    await ask(`/lib/exe/ajax.php?call=mediaupload&qqfile=${file.name}&sectok=${fields.sectok}`, { body: file.bytes });
    await ask('/doku.php', { form: { ...fields, do: 'save', wikitext: `This is ${name}.` } });
    return async () => {
      find(await ask(`/doku.php/${name}?id=${name}`), `This is ${name}.`);
      sameBytes(await ask(`/lib/exe/fetch.php?media=${file.name}`), file);
    };
  },
  complaints: async (ask) =>
    textsOf(await pageWith('/doku.php?do=check', 'class="success"')(ask), /<div class="error">(.*?)<\/div>/gs),
};

export const mailAccount = { user: 'visitor', password: 'a-password-for-mail' };

const roundcube: Visitor = {
  site: 'mail.test',
  closed: ['/.htaccess', '/config/config.inc.php', '/skins/elastic/meta.json'],
  logIn: (ask) => send(ask, '/', '/?_task=login', { _user: mailAccount.user, _pass: mailAccount.password }),
  start: pageWith('/?_task=mail', 'id="mailboxlist"'),
  enter: async (ask, name) => {
    const draft = await ask('/?_task=mail&_action=compose');
    const [id, _token] = [find(draft, /"compose_id":"(\w+)"/), find(draft, /"request_token":"(\w+)"/)];
    const file = picture(name, 900);
    const form = { _token, '_attachments[]': file };
    const added = await ask(`/?_task=mail&_action=upload&_remote=1&_id=${id}&_uploadid=1`, { form });
    const attachment = find(added, /(rcmfile\w+)/);
    const contact = { _token, _name: name, '_email[]': `${name}@example.org`, '_subtype_email[]': 'home' };
    await ask('/?_task=addressbook&_action=save&_source=0&_framed=1', { form: contact });
    return async () => {
      sameBytes(await ask(`/?_task=mail&_action=display-attachment&_id=${id}&_file=${attachment}`), file);
      find(await ask(`/?_task=addressbook&_action=export&_source=0&_token=${_token}`), `${name}@example.org`);
    };
  },
  ownCheck: {
    run: 'ROUNDCUBE_CONFIG_DIR=/srv/programs/roundcube/config /usr/share/roundcube/bin/update.sh --version=1.6.0',
    says: /This instance of Roundcube is up-to-date/,
  },
};

const phpmyadmin: Visitor = {
  site: 'sql.test',
  program: 'phpmyadmin',
  closed: ['/libraries/vendor_config.php', '/sql/create_tables.sql', '/templates/header.twig'],
  logIn: async (ask, pma_password) => {
    const logIn = (pma_username: string) => send(ask, '/', '/index.php?route=/', { pma_username, pma_password });
    // On MariaDB's socket, this name needs no password.
    find(await logIn('site_sql_test'), 'Access denied');
    await logIn('phpmyadmin-admin');
  },
  start: pageWith('/index.php?route=/', 'route=/logout'),
  enter: async (ask, name) => {
    const statements = `CREATE DATABASE ${name}; CREATE TABLE ${name}.t (a CHAR(30) PRIMARY KEY);
INSERT INTO ${name}.t VALUES ('This is ${name}.');`;
    const { token = '' } = hiddenFields(await ask('/index.php?route=/server/import'));
    const import_file = { name: 'a.sql', type: 'application/sql', bytes: Buffer.from(statements) };
    await ask('/index.php?route=/import', { form: { token, import_type: 'server', format: 'sql', import_file } });
    return () => pageWith(`/index.php?route=/sql&db=${name}&table=t`, `This is ${name}.`)(ask);
  },
  complaints: async (ask) =>
    textsOf(
      await ask('/index.php?route=/'),
      /<div class="alert alert-(?:danger|warning|primary)"[^>]*>(.*?)<\/div>/gs,
    ).filter((text) => !text.includes('Javascript must be enabled')),
};

const cactiToken = (page: Page): string => find(page, /csrfMagicToken ?= ?["']([^"']+)/);

const cacti: Visitor = {
  site: 'graphs.test',
  program: 'cacti',
  closed: ['/log/cacti.log', '/rra/', '/scripts/ss_host_cpu.php', '/cache/index.php'],
  logIn: (ask, login_password) => send(ask, '/index.php', '/index.php', { login_username: 'admin', login_password }),
  start: pageWith('/sites.php', 'Logged in as'),
  enter: async (ask, name) => {
    await send(ask, '/sites.php?action=edit', '/sites.php', { name, timezone: 'UTC', zoom: '12' });
    const __csrf_magic = cactiToken(await ask('/color.php?action=import'));
    const hex = Buffer.from(picture(name).bytes.subarray(60, 63)).toString('hex');
    const import_file = { name: 'a.csv', type: 'text/csv', bytes: Buffer.from(`"name","hex"\n"${name}","${hex}"\n`) };
    await ask('/color.php', { form: { __csrf_magic, action: 'save', save_component_import: '1', import_file } });
    return async () => {
      find(await ask('/sites.php'), `>${name}<`);
      find(await ask(`/color.php?named=false&filter=${name}`), new RegExp(hex, 'i'));
    };
  },
  complaints: async (ask) =>
    textsOf(await pageWith('/clog.php', 'Log')(ask), /<tr class=['"]clogError['"][^>]*>(.*?)<\/tr>/gs),
};

const zabbix: Visitor = {
  site: 'zabbix.test',
  program: 'zabbix',
  closed: ['/conf/maintenance.inc.php', '/include/defines.inc.php', '/vendor/autoload.php'],
  logIn: (ask, password) => ask('/index.php', { form: { name: 'Admin', password, enter: 'Sign in' } }),
  start: pageWith('/zabbix.php?action=userprofile.edit', 'User profile: Zabbix Administrator'),
  enter: async (ask, name) => {
    const fields = hiddenFields(await ask('/zabbix.php?action=image.edit&imagetype=1'));
    const form = { ...fields, action: 'image.create', name, image: picture(name) };
    find(await ask('/zabbix.php', { form }), /image.list|Image added/);
    return async () => {
      const list = await ask('/zabbix.php?action=image.list&imagetype=1');
      const id = find(list, new RegExp(`imageid=(\\d+)"[^>]*>${name}<`));
      find(await ask(`/imgstore.php?iconid=${id}`), 'PNG');
    };
  },
  complaints: async (ask) =>
    textsOf(
      await pageWith('/zabbix.php?action=report.status', 'Number of hosts')(ask),
      /<tr>((?:(?!<tr>).)*class="(?:red|color-negative)">\D(?:(?!<tr>).)*)<\/tr>/gs,
    ),
};

export const debianPrograms: readonly Visitor[] = [
  wordpress,
  mediawiki,
  dokuwiki,
  roundcube,
  phpmyadmin,
  cacti,
  zabbix,
];
