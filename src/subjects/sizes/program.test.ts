import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';

const www = `[www]
listen = /run/php/php8.4-fpm.sock
pm = dynamic
pm.max_children = 5
pm.start_servers = 2
pm.min_spare_servers = 1
pm.max_spare_servers = 3
;pm.status_path = /status
`;

const php = (version: string) => ({
  [`usr/sbin/php-fpm${version}`]: '#!/bin/sh\n',
  [`etc/php/${version}/fpm/php-fpm.conf`]: `[global]\ninclude=/etc/php/${version}/fpm/pool.d/*.conf\n`,
  [`etc/php/${version}/fpm/pool.d/www.conf`]: www,
});

const pools = 'etc/php/8.4/fpm/pool.d';

const debian = {
  ...php('8.4'),
  'proc/meminfo': 'MemTotal:        3921920 kB\n',
  'var/lib/relais/sizes': 'memory 3830\nprocessors 2\nphp yes\nworkers 16\ndatabase 768\nconnections 151\n',
  'etc/mysql/conf.d/mysql.cnf': '',
  'bin/my_print_defaults': `#!/bin/sh\nsed -n 's/^[a-z]/--&/p' "$RELAIS_ROOT"/etc/mysql/conf.d/*.cnf\n`,
};

/** Runs `sizes write` twice, so that it meets its own files, too. Returns a function that reads the settings in a file. */
const written = (files: Readonly<Record<string, string>>) => {
  const root = mkdtempSync(join(tmpdir(), 'relais-sizes-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries({ ...debian, ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    if (text.startsWith('-> ')) symlinkSync(text.slice(3), join(root, path));
    else writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  const env = { RELAIS_ROOT: root, PATH: `${root}/bin:/usr/bin:/bin`, PYTHONPATH: process.env.PYTHONPATH };
  for (const _ of [1, 2])
    execFileSync('python3', ['-BS', '-m', 'relais', 'sizes.main', 'write'], { env, stdio: 'pipe' });
  return (path: string) =>
    existsSync(join(root, path)) ? (readFileSync(join(root, path), 'utf8').match(/^[a-z].*/gm) ?? []) : undefined;
};

const pool = `${pools}/zz-relais.conf`;
const mariadb = 'etc/mysql/conf.d/relais-sizes.cnf';
const always = [
  'process_control_timeout = 10s',
  'pm.status_listen = /run/php/relais-status.sock',
  'pm.status_path = /relais-status',
];

describe('the settings that a node writes', () => {
  it('replace the defaults of Debian', () => {
    const read = written({});
    expect(read(pool)).toEqual(expect.arrayContaining([...always, 'pm.max_children = 16', 'pm.max_spare_servers = 8']));
    expect(read(mariadb)).toEqual(['innodb_buffer_pool_size=768M', 'max_connections=151']);
  });

  it.each([
    ['www.conf', www.replace('children = 5', 'children = 40 ; more')],
    ['www.own.conf', '[www]\npm.max_children="3"\n'],
  ])('have only the status page if the admin has set the workers in %s', (name, text) => {
    expect(written({ [`${pools}/${name}`]: text })(pool)).toEqual(always);
  });

  it('do not take the workers of another pool for those of www', () => {
    const read = written({ [`${pools}/x.conf`]: '[other]\npm.max_children = 40\n' });
    expect(read(pool)).toContain('pm.max_children = 16');
  });

  it('leave out the status page, the timeout and the idle workers that the admin has set', () => {
    const own = '[global]\nprocess_control_timeout=30\n[www]\npm.status_path=/mine\npm.max_spare_servers=4\n';
    expect(written({ [`${pools}/x.conf`]: own })(pool)).toEqual(['pm.max_children = 16', always[1]]);
  });

  it.each(['loose-max-connections=20', 'max_connections=151'])('leave out a size of MariaDB after %s', (line) => {
    expect(written({ 'etc/mysql/conf.d/own.cnf': `${line}\n` })(mariadb)).toEqual(['innodb_buffer_pool_size=768M']);
  });

  it.each([
    ['postgresql.base.conf', 'shared_buffers = 128MB # min 128kB', ['shared_buffers = 768MB']],
    ['postgresql.base.conf', '#shared_buffers = 1GB', ['shared_buffers = 768MB']],
    ['postgresql.base.conf', 'shared_buffers = 64MB', undefined],
    ['conf.d/own.conf', "shared_buffers '2 GB'", undefined],
    ['postgresql.conf', "shared_buffers = '1GB'", undefined],
  ])('of PostgreSQL, with %s: %s', (name, line, wanted) => {
    const folder = 'etc/postgresql/17/main';
    const read = written({
      'var/lib/relais/sizes': 'memory 3830\nbuffers 768\n',
      'etc/relais/database/patroni.env': `PATRONI_POSTGRESQL_CONFIG_DIR=/${folder}\n`,
      [`${folder}/conf.d/own.conf`]: '',
      [`${folder}/${name}`]: `${line}\n`,
    });
    expect(read(`${folder}/conf.d/relais-sizes.conf`)).toEqual(wanted);
  });

  it('do not bring back a pool that the admin has removed', () => {
    expect(written({ [`${pools}/www.conf`]: www.replace('www', 'shop'), [pool]: '[www]\n' })(pool)).toBeUndefined();
  });

  it('go to the new version of PHP after an upgrade', () => {
    const old = 'etc/php/8.2/fpm/pool.d/zz-relais.conf';
    const read = written({ ...php('8.2'), [old]: '[www]\n' });
    expect([read(old), read(pool)]).toEqual([undefined, expect.arrayContaining(always)]);
  });

  const linked = { 'etc/alternatives/php-fpm.sock': '-> /run/php/php8.3-fpm.sock' };
  const enabled = (version: string) => ({
    [`etc/systemd/system/multi-user.target.wants/php${version}-fpm.service`]: '-> unit',
  });

  it.each([
    ['8.3', 'is behind php-fpm.sock', linked],
    ['8.3', 'will be there after the boot', enabled('8.3')],
    ['8.4', 'will be there after its restart', { ...linked, ...enabled('8.4') }],
    [
      '8.3',
      'the admin has chosen',
      { ...linked, ...enabled('8.4'), 'var/lib/dpkg/alternatives/php-fpm.sock': 'manual\n' },
    ],
  ])('go to PHP %s, which %s', (version, _, files) => {
    const read = written({ ...php('8.3'), ...files });
    expect(['8.3', '8.4'].filter((each) => read(pool.replace('8.4', each)))).toEqual([version]);
  });

  it('have workers but no status socket for PHP 7', () => {
    const lines = written({ ...php('7.4'), ...enabled('7.4') })(pool.replace('8.4', '7.4'));
    expect(lines?.filter((line) => /children|status/.test(line))).toEqual(['pm.max_children = 16']);
  });

  it('are removed if php-fpm refuses them', () => {
    expect(written({ 'usr/sbin/php-fpm8.4': '#!/bin/sh\nexit 78\n' })(pool)).toBeUndefined();
  });

  it('have no sizes on a machine that has lost half of its memory', () => {
    const read = written({ 'proc/meminfo': 'MemTotal: 1976320 kB\n' });
    expect([read(pool), read(mariadb)]).toEqual([always, undefined]);
  });
});
