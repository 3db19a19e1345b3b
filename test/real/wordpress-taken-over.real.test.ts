/**
 * A WordPress that one machine has served for years, with 500 MB of entries and pictures (a tenth without RELAIS_TESTS=all), gets a second machine. Its author goes on writing meanwhile:
 * every entry, picture and plugin is on both machines afterwards. The gaps are printed; they depend on the machine's load.
 */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { hostOfLab, runOn, wordsOn } from '../../src/extras/lab/log-in.ts';
import { powerOff } from '../../src/extras/lab/power.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { isAll } from './extent.ts';
import { runRelais } from './run-relais.ts';
import { type Entry, findMissing, installWordPress, publish } from './wordpress-author.ts';

const impossible = await realHostsImpossible();
const folder = mkdtempSync(path.join(tmpdir(), 'relais-taken-over-'));

/** As guides for a single Debian machine have it. */
const oneMachine = `set -e
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq install apache2 libapache2-mod-php mariadb-server php-mysql php-gd php-curl php-intl php-mbstring php-xml php-zip >/dev/null
chown -R www-data: /var/www/blog
mariadb -e "CREATE DATABASE blog; CREATE USER anna@localhost IDENTIFIED BY 'of the blog'; GRANT ALL ON blog.* TO anna@localhost"
cat >/etc/apache2/sites-available/blog.conf <<'END'
<VirtualHost *:80>
    ServerName blog.test
    DocumentRoot /var/www/blog
    <Directory /var/www/blog>
        Options FollowSymLinks
        AllowOverride All
        Require all granted
        DirectoryIndex index.php
    </Directory>
</VirtualHost>
END
a2dissite -q 000-default
a2ensite -q blog
a2enmod -q rewrite
systemctl restart apache2`;

/** An entry has 10 kB. */
const [oldEntries, picturesMb] = isAll ? [30_000, 200] : [3000, 20];

/** Entries, pictures, and a plugin that greets below each page. */
const yearsOfWork = `set -e
mariadb blog -e "INSERT INTO wp_posts (post_author, post_date, post_date_gmt, post_modified, post_modified_gmt, post_title, post_name, post_content, post_excerpt, to_ping, pinged, post_content_filtered, post_status)
  SELECT 1, '2024-01-01', '2024-01-01', '2024-01-01', '2024-01-01', CONCAT('Old entry ', seq), CONCAT('old-', seq), REPEAT(SHA2(seq, 512), 75), '', '', '', '', 'publish' FROM seq_1_to_${oldEntries}"
cd /var/www/blog/wp-content
mkdir -p uploads/2024/01 plugins/greeting
head -c ${picturesMb}M /dev/urandom | split -b 500K -a 3 --additional-suffix=.jpg - uploads/2024/01/old-
cat >plugins/greeting/greeting.php <<'END'
<?php
/* Plugin Name: Greeting */
add_action('wp_footer', function () { echo 'a greeting by the plugin'; });
END
mariadb blog -e "UPDATE wp_options SET option_value = 'a:1:{i:0;s:21:\\"greeting/greeting.php\\";}' WHERE option_name = 'active_plugins'"
chown -R www-data: .`;

const sumOfFiles =
  "cd /var/www/blog && find . -type f ! -path './.st*' -print0 | sort -z | xargs -0 sha256sum | sha256sum";
const sumOfEntries = "mariadb blog -NBe 'SELECT COUNT(*), SUM(CRC32(post_content)) FROM wp_posts'";

describe.skipIf(impossible !== undefined)('a WordPress of one machine gets a second one', () => {
  const nodes = ['web1', 'web2'] as const;
  const { lab } = labForTests({ name: 'taken-over', nodes: [...nodes, 'arbiter'], hosts: 'furnished', volumes: true });
  const site = 'blog.test';
  const entries: Entry[] = [];
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const floating = (): string => addressOf('web1').replace(/\d+$/, '100');

  const on = async (host: string, script: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, ['bash', '-c', script], { timeoutMs: 600_000 });
    expect(exitCode, stderr).toBe(0);
    return stdout.trim();
  };
  const relais = async (...words: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runRelais(folder, words);
    process.stderr.write(`${words[0]}: ${stderr}\n`);
    expect(exitCode, `${words.join(' ')}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };

  /** An entry with a picture each second, through the address that visitors know so far. @returns the longest time without an accepted one, in s */
  const publishWhile = async (work: () => Promise<unknown>): Promise<number> => {
    const blog = { ip: addressOf('web1'), site };
    let isOver = false;
    const working = work().finally(() => {
      isOver = true;
    });
    let [longestMs, lastMs, count] = [0, performance.now(), 0];
    while (!isOver) {
      count += 1;
      const entry = await publish(blog, `meanwhile-${count}`).catch(() => undefined);
      if (entry !== undefined) {
        entries.push(entry);
        longestMs = Math.max(longestMs, performance.now() - lastMs);
        lastMs = performance.now();
      }
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
    await working;
    return Math.max(longestMs, performance.now() - lastMs) / 1000;
  };

  beforeAll(async () => {
    const example = path.join(folder, 'example');
    cpSync(path.join(import.meta.dirname, '..', '..', 'examples', 'wordpress'), example, {
      recursive: true,
      filter: (file) => !file.endsWith('/wordpress/wordpress'),
    });
    execFileSync('sh', ['get-wordpress.sh'], { cwd: example, stdio: 'ignore' });
    const settings = readFileSync(path.join(example, 'wordpress', 'wp-config.php'), 'utf8')
      .replace("'DB_NAME', 'wordpress'", "'DB_NAME', 'blog'")
      .replace("'DB_USER', 'www-data'", "'DB_USER', 'anna'")
      .replace("'DB_PASSWORD', ''", "'DB_PASSWORD', 'of the blog'")
      // Hosts of a lab have no way out: WordPress would wait for wordpress.org.
      .replace('<?php\n', "<?php\ndefine('WP_HTTP_BLOCK_EXTERNAL', true);\n");
    const unpack = await wordsOn(
      lab(),
      'web1',
      ['sh', '-c', 'mkdir -p /var/www/blog && tar -x -C /var/www/blog'],
      'pipes',
    );
    const packed = execFileSync('tar', ['-c', '-C', path.join(example, 'wordpress'), '.'], { maxBuffer: 2 ** 30 });
    execFileSync(unpack[0] ?? '', unpack.slice(1), { input: packed });
    await runOn(lab(), 'web1', ['sh', '-c', 'cat >/var/www/blog/wp-config.php'], { stdin: settings });
    rmSync(example, { recursive: true });
    for (const { name } of lab().hosts) await on(name, `echo '127.0.0.1 ${site}' >>/etc/hosts`);
    await on('web1', oneMachine);
    const blog = { ip: addressOf('web1'), site };
    await installWordPress(blog);
    await on('web1', yearsOfWork);
    entries.push(await publish(blog, 'the last one of the single machine'));
  }, 900_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('keeps every entry, picture and plugin, and its author goes on writing', async () => {
    const machines = nodes.flatMap((node) => ['--node', `${node}=${addressOf(node)}`]);
    const others = ['--arbiter', addressOf('arbiter'), '--address', `${floating()}/24`, '--take-over', 'web1'];
    await relais('init', '--cluster', 'blog', ...machines, ...others);
    process.stderr.write(readFileSync(path.join(folder, 'relais.yaml'), 'utf8'));
    await relais('check');
    const longestS = await publishWhile(async () => {
      await relais('apply', '--yes', '--output', 'plain');
    });
    const size = await on('web2', 'du -sm /var/lib/mysql/blog /var/www/blog');
    const load = readFileSync('/proc/loadavg', 'utf8').split(' ')[0];
    process.stderr.write(
      `no entry accepted for ${longestS.toFixed(1)} s (load ${load}); on the second machine, in MB:\n${size}\n`,
    );
    await vi.waitFor(async () => expect(await on('web2', sumOfFiles)).toBe(await on('web1', sumOfFiles)), {
      timeout: 300_000,
      interval: 5000,
    });
    expect(await on('web2', sumOfEntries)).toBe(await on('web1', sumOfEntries));
    expect(entries.length).toBeGreaterThan(10);
    expect(await findMissing({ ip: floating(), site }, entries)).toEqual([]);
  });

  it('has all of that after the old machine has died', async () => {
    await powerOff(lab(), 'web1');
    const blog = { ip: floating(), site };
    await vi.waitFor(async () => expect(await findMissing(blog, entries)).toEqual([]), {
      timeout: 60_000,
      interval: 1000,
    });
    entries.push(await publish(blog, 'the first one of the second machine'));
    expect(await findMissing(blog, entries)).toEqual([]);
    expect(await on('web2', `curl -s -H 'Host: ${site}' http://127.0.0.1/`)).toContain('a greeting by the plugin');
    expect(
      await on('web2', 'mariadb blog -NBe "SELECT COUNT(*) FROM wp_posts WHERE post_title LIKE \'Old entry %\'"'),
    ).toBe(String(oldEntries));
  });
});
