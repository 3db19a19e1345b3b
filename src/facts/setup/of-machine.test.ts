import { expect, it } from 'vitest';
import { ofNode } from './of-machine.ts';

it.each([
  ['containers/networks/relais-git.json', false],
  ['systemd/system/relais-files@compose-git.service.d/relais-owners.conf', false],
  ['systemd/system/nginx.service.d/relais.conf', false],
  ['systemd/system/nginx.service.d/zz-relais-release.conf', false],
  ['systemd/system/relais-colis.service', true],
  ['containers/networks/backend.json', true],
])('nodes are compared by /etc/%s: %s', (name, isCompared) => expect(!ofNode.test(`/etc/${name}`)).toBe(isCompared));
