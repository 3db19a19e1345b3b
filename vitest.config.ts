import { defineConfig } from 'vitest/config';
import { LongestFirst } from './test/longest-first.ts';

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
  // A lab needs half of a processor or more. With more labs, their health checks take the time from the tests.
  maxWorkers: 3,
  // Minutes where the machine is quiet; several times that where others have its processors.
  testTimeout: 900_000,
  hookTimeout: 900_000,
};
// The long ones wait for programs more than they compute.
const withLong = { ...pure, maxWorkers: 4 };
const journey = 'test/real/journey.real.test.ts';
const install = 'test/install.real.test.ts';
// Each keeps most of two processors busy, and fails for lack of time next to other labs.
const heavy = [
  'test/real/{cut-during-work,power-cuts,released-with-data}.real.test.ts',
  'test/real/compose/{compose,office}.real.test.ts',
  'test/real/release/*.real.test.ts',
  'test/real/two-places/hard-places.real.test.ts',
  // Alone for another reason: it shows what was not saved, and a sync(2) in any lab saves the disks of all.
  'src/extras/lab/disks/own-disk.real.test.ts',
];
const exhaustive = ['src/config/injection.test.ts', install];

// pure: no root, no network, within minutes. quick: those of them that npm run check and npm test have.
// long: the others, which CI adds to npm test.
// exhaustive: every hostile text in every field, and the installation by npm and apt.
// journey: one lab, what every change has to leave well. hosts and heavy: all else that wants real hosts.
export default defineConfig({
  test: {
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
      { test: { ...hosts, name: 'journey', include: [journey] } },
      { test: { ...hosts, name: 'heavy', maxWorkers: 1, include: heavy } },
      { test: { ...hosts, name: 'stories', maxWorkers: 1, include: ['test/stories/*.story.test.ts'] } },
      {
        test: {
          ...hosts,
          name: 'hosts',
          include: ['src/**/*.real.test.ts', 'test/**/*.real.test.ts'],
          exclude: [journey, install, ...heavy, '**/node_modules/**'],
        },
      },
    ],
  },
});
