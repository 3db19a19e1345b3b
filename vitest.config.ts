import { defineConfig } from 'vitest/config';
import { LongestFirst } from './test/longest-first.ts';

// The tests import the package for the nodes.
process.env.PYTHONPATH = `${import.meta.dirname}/src/node`;
process.env.PYTHONDONTWRITEBYTECODE = '1';

const pure = {
  include: ['src/**/*.test.ts', 'test/**/*.test.ts'],
  exclude: ['**/*.real.test.ts', '**/*.story.test.ts', '**/node_modules/**'],
  // One process reads file after file: what they import is read once, which halves the time. No test may leave anything behind.
  isolate: false,
  maxWorkers: 2,
  testTimeout: 30_000,
  hookTimeout: 30_000,
};
const hosts = {
  // One lab may keep two processors busy.
  maxWorkers: 1,
  // Minutes where the machine is quiet; several times that where others have its processors.
  testTimeout: 900_000,
  hookTimeout: 900_000,
};
// The long ones wait for programs more than they compute.
const withLong = { ...pure, maxWorkers: 4 };
const exhaustive = [
  'src/config/injection.test.ts',
  'src/extras/import/crmsh/parse/parse-crm.test.ts',
  'src/facts/fact-list.test.ts',
  'test/fuzz/hostile.test.ts',
  'test/install.real.test.ts',
];
// Stories measure no seconds, so an fsync in their labs need not wait for this machine's disk: docs/lab.md.
const quickDisks = { RELAIS_LAB_FLUSH: process.env.RELAIS_LAB_FLUSH ?? 'no' };

// pure: no root, no network, within minutes. quick: those of them that npm run check and npm test have.
// long: the others, which CI adds to npm test.
// exhaustive: every hostile text in every field, and the installation by npm and apt.
// hosts and stories: all that needs lab hosts. test/ledger.tsv has their last results.
export default defineConfig({
  test: {
    globalSetup: 'test/quick-python.ts',
    sequence: { sequencer: LongestFirst },
    projects: [
      { test: { ...withLong, name: 'pure' } },
      { test: { ...withLong, name: 'long', include: ['{src,test}/**/*.long.test.ts'] } },
      { test: { ...pure, name: 'quick', exclude: [...pure.exclude, '**/*.long.test.ts'] } },
      {
        test: {
          ...pure,
          hookTimeout: hosts.hookTimeout,
          name: 'exhaustive',
          include: exhaustive,
          exclude: [],
          env: { RELAIS_FUZZ: '4' },
        },
      },
      { test: { ...hosts, name: 'hosts', include: ['{src,test}/**/*.real.test.ts'] } },
      { test: { ...hosts, name: 'stories', include: ['test/stories/*.story.test.ts'], env: quickDisks } },
    ],
  },
});
