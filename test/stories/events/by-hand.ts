/** What an admin sets up on a node beyond relais.yaml, and its comparison, which does not use that of relais. */
import { expect } from 'vitest';
import { expectSiteWithoutMachine } from '../../real/twin/two-providers.ts';
import type { StoryEvent } from '../story.ts';

const change = `set -e
export DEBIAN_FRONTEND=noninteractive
apt-get -qq install --no-install-recommends php-bcmath pwgen >/dev/null
sed -i 's/^memory_limit.*/memory_limit = 256M/' /etc/php/*/apache2/php.ini
echo 'Monday to Friday' >/var/www/town/hours.txt
rm /var/www/town/old-news.txt
echo '7 4 * * * /usr/bin/true' | crontab -
ln -sf /usr/share/zoneinfo/Europe/Paris /etc/localtime`;

/** Only the node that serves is changed, and the spare does not follow by itself meanwhile. */
export const changedByHand: StoryEvent = {
  name: 'change by hand',
  happen: async (scene) => {
    const { on, relais, status } = scene.admin;
    const { active, spare } = await scene.roles();
    await on(active, `systemctl stop relais-setup-send.timer relais-setup-send.service\n${change}`);
    const { verdict, findings } = await status();
    const { message = '', remedy = '' } = findings.find(({ code }) => code === 'status/spare-differs') ?? {};
    expect(verdict).toBe('yellow');
    expect(message).toMatch(
      new RegExp(`^${spare} lacks .* /var/www/town, the package php-bcmath, .* the package pwgen, /etc/localtime`),
    );
    const [, typed = ''] = /: relais (level .*)/.exec(remedy) ?? [];
    await scene.unnoticed(() => relais(...typed.split(' '), '--yes'));
    await on(active, 'systemctl start relais-setup-send.timer');
    expect(await on(spare, describe)).toBe(await on(active, describe));
    expect(await on(spare, 'crontab -l')).toContain('only-beside');
    expect(await on(spare, 'cat /var/lib/relais-level.kept-*/var/www/town/old-news.txt')).toContain('last year');
  },
};

const describe = `set -e
dpkg-query -W -f '\${Package} \${db:Status-Status}\\n' cron libapache2-mod-php php-bcmath php-mysql pwgen ufw
version=$(php -r 'echo PHP_MAJOR_VERSION, ".", PHP_MINOR_VERSION;')
php -m
grep -RhE '^(memory_limit|upload_max_filesize)' /etc/php/$version/apache2 | sort
ls /etc/apache2/mods-enabled /etc/apache2/sites-enabled
find /etc/town /var/www/town /etc/cron.d/town -type f | sort | xargs -I{} sh -c 'stat -c "%n %U %a" {}; sha256sum {}'
crontab -l
date +%Z
ufw status | grep -v '# relais'`;

/** After the event, mail, ACLs and certbot work, and no node has anything of another one's provider. */
export const withMailAndAcls = (event: StoryEvent): StoryEvent => ({
  ...event,
  happen: async (scene) => {
    await event.happen(scene);
    await expectSiteWithoutMachine(scene.admin, scene.nodes);
  },
});

/** After the event, each node has the pages, packages, settings, jobs and firewall that the site had before it. */
export const withSameSetup = (event: StoryEvent): StoryEvent => ({
  ...event,
  happen: async (scene) => {
    const before = await scene.admin.on((await scene.roles()).active, describe);
    expect(before).toMatch(/memory_limit ?= ?256M.*Status: active/s);
    await event.happen(scene);
    for (const node of scene.nodes) expect(await scene.admin.on(node, describe), node).toBe(before);
  },
});
