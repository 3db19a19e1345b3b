import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '../../test/fuzz/runs.ts';
import { isFault } from '../diagnostic/diagnostic.ts';
import { type NewFile, printNewFile, printProgramUnit, programUnit } from './new-file.ts';
import { readConfig } from './read-config.ts';

const answers: NewFile = {
  cluster: 'cluster-ha',
  nodes: [
    { name: 'lan-master', address: '192.0.2.11' },
    { name: 'lan-slave', address: '192.0.2.12' },
  ],
  arbiter: '192.0.2.30',
  failover: 'fast',
  address: '192.0.2.10/24',
  prefer: 'lan-slave',
  sites: [{ name: 'inform.test', root: './site' }],
};

describe('printNewFile', () => {
  it('gives a file that says what was answered', () => {
    const { config } = readConfig(printNewFile(answers), 'relais.yaml');
    expect(config).toMatchObject({
      cluster: 'cluster-ha',
      nodes: [{ name: 'lan-master' }, { name: 'lan-slave' }],
      arbiter: { address: '192.0.2.30' },
      failover: { profile: 'fast' },
      services: [
        { name: 'web', prefer: 'lan-slave', server: { kind: 'apache', sites: [{ serverName: 'inform.test' }] } },
      ],
    });
  });

  it.each([
    ['10.0.0.10/24', 'own'],
    ['192.168.78.139/24', 'own'],
    ['fd00::10/64', 'own'],
    ['198.51.100.10/24', 'auto'],
  ])('asks Let’s Encrypt only for an address that it can reach: %s', (address, issuer) => {
    const { config } = readConfig(
      printNewFile({ ...answers, address, sites: [{ name: 'www.example.org', root: './site' }] }),
      'relais.yaml',
    );
    expect(config?.services[0]?.tls?.issuer).toBe(issuer);
  });

  it('brings a program of one’s own, with what starts it', () => {
    const program = { folder: './app', command: 'node server.js --load 90%' };
    const sites = [{ name: 'app.test', proxy: 'http://127.0.0.1:3000' }];
    const { config, diagnostics } = readConfig(
      printNewFile({ ...answers, server: 'nginx', sites, program }),
      'relais.yaml',
    );
    expect(diagnostics.filter(isFault)).toEqual([]);
    expect(config?.backends[0]?.server).toMatchObject({
      unit: 'app.service',
      packages: ['nodejs'],
      files: { folder: path.resolve('app'), unit: path.resolve(programUnit) },
    });
    expect(printProgramUnit(program.command)).toContain('\nExecStart=node server.js --load 90%%\n');
  });

  it.each(['mariadb', 'postgresql'] as const)('gives a PHP site its database: %s', (engine) => {
    const sites = [{ name: 'shop.test', root: './site', php: 'yes' as const }];
    const text = printNewFile({ ...answers, sites, database: { engine, name: 'shop' } });
    const { config, diagnostics } = readConfig(text, 'relais.yaml');
    expect(diagnostics.filter(isFault)).toEqual([]);
    expect(config?.services[0]).toMatchObject({
      databases: [{ engine }],
      server: { sites: [{ serverName: 'shop.test' }] },
    });
  });

  it('keeps the database of a site that was taken over, once there is an arbiter', () => {
    const { arbiter, ...two } = answers;
    const site = {
      sites: [{ name: 'blog.test', conf: './blog.conf', replaces: ['/etc/apache2/sites-enabled/blog.conf'] }],
      sync: ['/var/www/blog'],
      packages: ['php-gd'],
    };
    const read = (parts: NewFile) => readConfig(printNewFile(parts), 'relais.yaml');
    const whole = read({ ...two, ...site, arbiter, database: { engine: 'mariadb' } });
    expect(whole.diagnostics.filter(isFault)).toEqual([]);
    expect(whole.config?.services[0]).toMatchObject({
      databases: [{ engine: 'mariadb' }],
      mirrored: [{ bound: [{ path: '/var/www/blog' }] }],
    });
    const without = read({ ...two, ...site, database: { engine: 'mariadb' } });
    expect(without.diagnostics.filter(isFault)).toEqual([]);
    expect(without.config?.services[0]?.databases).toBeUndefined();
  });

  it('has machines reset themselves where that was answered', () => {
    const { config, diagnostics } = readConfig(printNewFile({ ...answers, fencing: 'watchdog' }), 'relais.yaml');
    expect([config?.fencing.kind, diagnostics]).toEqual(['watchdog', []]);
  });

  it('begins with the line by which editors find the schema', () => {
    expect(printNewFile(answers).split('\n')[0]).toBe('# yaml-language-server: $schema=./relais.schema.json');
  });

  it('keeps any folder name as it is, or has it refused', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme', maxLength: 30 }), (root) => {
        const text = printNewFile({ ...answers, sites: [{ name: 'inform.test', root: `/srv/x${root}x` }] });
        const { config, diagnostics } = readConfig(text, 'relais.yaml');
        const got = config?.services[0]?.server?.sites[0]?.roots.get('lan-slave');
        if (got === undefined)
          expect(diagnostics.filter(isFault).map((each) => each.code)).toEqual(['config/bad-path']);
        else expect(got).toBe(path.resolve(`/srv/x${root}x`));
      }),
      { numRuns: runs(60) },
    );
  });
});
