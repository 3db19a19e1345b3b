import { expect, it } from 'vitest';
import type { ServerCertificateElement } from '../../plan/element.ts';
import { serverCertificateKind } from './server-certificate-kind.ts';

const pem = '/etc/nginx/relais/web.pem';

it.each([
  ['auto', ['certificates', 'fetch']],
  ['own', ['certificates']],
] as const)(
  'a server has a certificate before it starts, and one of an ACME authority once its sites answer: %s',
  (issuer, waves) => {
    const desired: ServerCertificateElement = {
      ...{ kind: 'server-certificate', node: 'one', path: pem, program: 'program', issuer, of: 'nginx' },
      line: `nginx ${issuer} ${pem} DNS:www.example.org`,
      assignments: `pem=${pem}\n`,
      origin: { file: 'relais.yaml', line: 1, column: 1 },
    };
    const steps = serverCertificateKind.change(desired, undefined)?.steps ?? [];
    expect(steps.map(({ wave }) => wave)).toEqual(waves);
    const [make] = steps;
    expect(make?.action).toMatchObject({ kind: 'run', commands: [{ stdin: desired.assignments }] });
    // With the line, a rollback has the former one count as made, too.
    expect(make?.backupTargets).toEqual([
      { kind: 'path', path: pem },
      { kind: 'path', path: `${pem}.line` },
    ]);
  },
);
