import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { awaitIdle } from './maintenance-mode.ts';

it.each([
  ['ends when Pacemaker is idle', 0, 105, 'S_IDLE', 0],
  ['ends when only a lost node has an open action', 124, 0, 'S_IDLE', 0],
  ['fails if the other nodes are still at work then', 124, 0, 'S_TRANSITION_ENGINE', 124],
  ['fails if actions are due, and no node is lost', 124, 105, 'S_IDLE', 124],
  ['fails without a cluster', 102, 0, 'S_IDLE', 102],
])('the wait for Pacemaker %s', (_, ofWait, ofQuery, state, exitCode) => {
  const tools = `crm_resource() { return ${ofWait}; }; cibadmin() { return ${ofQuery}; }; crmadmin() { echo ${state}; }`;
  expect(spawnSync('sh', ['-c', `${tools}\n${awaitIdle}await_idle 0`]).status).toBe(exitCode);
});
