import { expect, test } from 'vitest';
import { blameForPages } from './service-findings.ts';

test.each([
  [[], [500], 'server'],
  [['ready'], [500], 'server'],
  [['down'], [502], 'database'],
  [['standby'], [200, 502], 'server'],
  [['ready', 'standby'], [200, 500], 'perhaps a write'],
])('with databases %j, the pages %j are blamed on: %s', (states, statuses, cause) => {
  expect(blameForPages(states, statuses)).toBe(cause);
});
