/** Certificates that a node creates or fetches itself. */
import { look, script, withStdin, withTimeout } from '../../command/command.ts';
import type { ServerCertificateElement } from '../../plan/element.ts';
import type { ElementKind } from '../../plan/element-kind.ts';
import { authorityFolder } from './program.ts';

/** Prints the line for which the certificate was created, if it is still valid. One from the cluster's own authority is valid only with that authority. */
const body = `my ($pem, $issuer, $authority) = @ARGV;
return $code = 3 unless -s $pem && open my $made, "<", "$pem.line";
my $line = <$made> // "";
if ($issuer eq "own") {
  open my $output, "-|", "openssl", "verify", "-CAfile", "$authority/ca.pem", $pem or return $code = 4;
  return $code = 4 unless join("", <$output>) =~ /: OK$/m;
}
print $line;`;

/** If it fails, it prints the program's error message. */
const fetchCertificates = `systemctl start relais-certificates.service 2>/dev/null && exit
journalctl --quiet --unit=relais-certificates.service --output=cat --lines=30 | grep '^relais: ' | tail -n 1 >&2
exit 1`;

export const serverCertificateKind: ElementKind<ServerCertificateElement> = {
  kind: 'server-certificate',
  question: ({ path }) => `which certificate is in ${path}`,
  id: ({ path }) => `server-certificate ${path}`,
  query: ({ path, issuer }) => look(body, path, issuer, authorityFolder),
  read: ({ exitCode, stdout }, desired) =>
    exitCode === 3 ? undefined : { ...desired, line: exitCode === 0 ? stdout.trimEnd() : '' },
  change: (desired, actual) => {
    if (actual?.line === desired.line) return undefined;
    const { node, path, line, program, issuer, origin } = desired;
    const names = line
      .replace(/^.* /, '')
      .replaceAll(/(DNS|IP):/g, '')
      .replaceAll(',', ', ');
    return {
      difference: {
        node,
        change: actual === undefined ? 'add' : 'change',
        title: `certificate for ${names}${issuer === 'auto' ? ' (Let’s Encrypt, once the sites answer)' : ''}`,
        origin,
      },
      steps: [
        {
          id: `${node}/certificate ${path}`,
          node,
          wave: 'certificates',
          title: `make a certificate for ${names}`,
          action: {
            kind: 'run',
            commands: [withTimeout(withStdin(script(program, 'ensure'), desired.assignments), 60_000)],
          },
          backupTargets: [
            { kind: 'path', path },
            { kind: 'path', path: `${path}.line` },
          ],
          origin,
        },
        ...(issuer === 'auto'
          ? [
              {
                id: `${node}/fetch ${path}`,
                node,
                wave: 'fetch' as const,
                title: `fetch the certificate for ${names}`,
                action: {
                  kind: 'run' as const,
                  // uacme validates one name after the other, and sleeps 5 s for each.
                  commands: [withTimeout(script(fetchCertificates), 180_000 + 6000 * line.split(',').length)],
                },
                origin,
              },
            ]
          : []),
      ],
    };
  },
};
