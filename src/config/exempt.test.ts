import { expect, test } from 'vitest';
import { exemptOf } from './exempt.ts';
import { readConfig } from './read-config.ts';

const file = `cluster: town
nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }
fencing: none
templates:
  volume: { agent: ocf:heartbeat:Filesystem, params: { fstype: ext4 } }
resources:
  data: { agent: ocf:heartbeat:Filesystem, params: { device: /dev/drbd0, directory: /srv/data/, fstype: ext4 } }
  mail: { template: volume, params: { device: /dev/drbd1, directory: /srv/mail } }
  share: { agent: ocf:heartbeat:exportfs, params: { directory: /srv/share, clientspec: 192.0.2.0/24 } }
  site: { group: [data, share] }
`;

test('the nodes are not compared by folders that Pacemaker mounts', () => {
  const { config } = readConfig(file, 'relais.yaml');
  const skipped = config && exemptOf(config).skipped;
  expect(skipped).toEqual(expect.arrayContaining(['/srv/data', '/srv/mail']));
  expect(skipped).not.toContain('/srv/share');
});
