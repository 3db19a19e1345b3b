import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { logSourcesOf } from './log-sources.ts';

it('reads the log of the service that a job starts, too', () => {
  const text = `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services:
  web:
    address: 192.0.2.20/24
    jobs: { report: { at: "07:00", run: systemctl start report.service, user: root } }
`;
  expect(logSourcesOf(readConfig(text, 'relais.yaml').config!).get('web:report')?.matches).toEqual(
    expect.arrayContaining(['_SYSTEMD_UNIT=relais-job-web:report.service', '_SYSTEMD_UNIT=report.service']),
  );
});
