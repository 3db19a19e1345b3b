/** Visitors of the programs that come in a folder: those of examples/programs, and two with the URLs of others. */
import { type Browser, find, hiddenFields } from './browser.ts';
import { picture, sameBytes, type Visitor } from './visitor.ts';

const framework = (site: string, closed: readonly string[]): Visitor => {
  const start = async (ask: Browser) => {
    const page = await ask('/');
    find(page, 'Hello, visitor.');
    return page;
  };
  return {
    ...{ site, closed, start },
    logIn: async (ask) => await ask('/login', { form: { ...hiddenFields(await ask('/')), name: 'visitor' } }),
    enter: async (ask, name) => {
      const file = picture(name);
      const after = await ask('/files', { form: { ...hiddenFields(await start(ask)), file } });
      const link = find(after, new RegExp(`href="(/files/${name}.png)"`));
      return async () => sameBytes(await ask(link), file);
    },
  };
};

const headers = { authorization: `Basic ${btoa('visitor:password')}` };

const cloud: Visitor = {
  site: 'cloud.test',
  closed: [],
  logIn: (ask) => ask('/index.php/login', { form: { user: 'visitor' } }),
  start: async (ask) => {
    const page = await ask('/index.php/apps/files/');
    find(page, 'Files of visitor');
    find(await ask('/ocs/v2.php/cloud/user', { headers: { authorization: 'Bearer 1' } }), '/cloud/user Bearer 1');
    return page;
  },
  enter: async (ask, name) => {
    const file = picture(name, 900);
    const path = `/dav/files/visitor/a folder.php/${file.name}`;
    const url = `/remote.php${encodeURI(path)}`;
    await ask(url, { method: 'PUT', headers, body: file.bytes });
    find(await ask(url, { method: 'PROPFIND', headers }), path);
    return async () => sameBytes(await ask(url, { headers }), file);
  },
};

const moodle: Visitor = {
  site: 'moodle.test',
  closed: [],
  logIn: (ask) => ask('/login/index.php', { form: { username: 'visitor' } }),
  start: (ask) => ask('/'),
  enter: async (ask, name) => {
    const file = picture(name);
    const url = `/pluginfile.php/12/mod_resource/content/1/${file.name}`;
    await ask(url, { form: { file } });
    return async () => sameBytes(await ask(url), file);
  },
};

export const ownPrograms: readonly Visitor[] = [
  framework('laravel.test', ['/.env', '/config/app.php', '/../.env']),
  framework('symfony.test', ['/.env', '/src/Kernel.php']),
  {
    ...framework('django.test', ['/drawer.py']),
    ownCheck: {
      run: `cd /srv/relais/django/current && python3 -Bc 'import drawer, django.core.management as m; m.call_command("check")'`,
      says: /no issues/,
      user: 'www-data',
    },
  },
  cloud,
  moodle,
];
