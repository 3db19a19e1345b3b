/** `relais ca`: prints the certificate that browsers have to trust for services with `tls: own`. */
import type { Verb } from '../verb.ts';

export const ca: Verb = (program, cliContext) => {
  program
    .command('ca')
    .summary('print the certificate of the cluster’s own CA (tls: own)')
    .description(
      'Prints the certificate that browsers have to trust for tls: own, and where to import it. This CA can sign only for the domains of the sites in the file.',
    )
    .argument('[file]', 'the file; - is standard input', 'relais.yaml')
    .action(async (file: string) => {
      const [{ loadConfig }, { readAuthority }, { printDiagnostics }] = await Promise.all([
        import('../load-config.ts'),
        import('../../actions/read-authority.ts'),
        import('../print-diagnostics.ts'),
      ]);
      const config = await loadConfig(file, cliContext);
      if (config === undefined) return;
      const { certificate, diagnostics } = await readAuthority(config, cliContext);
      if (certificate === undefined) {
        printDiagnostics(diagnostics, cliContext);
        cliContext.exit(1);
        return;
      }
      cliContext.out(certificate);
      cliContext.err(howToTrust(config.cluster));
    });
};

/** Printed on standard error, so that `relais ca > ca.pem` contains only the certificate. */
const howToTrust = (cluster: string): string => `
Import this certificate once on each visitor's device: relais ca > ${cluster}.crt
  Debian, Ubuntu   cp ${cluster}.crt /usr/local/share/ca-certificates/ && update-ca-certificates
  Firefox          Settings, Privacy & Security, View Certificates, Authorities, Import
  Windows          double-click, Install Certificate, Trusted Root Certification Authorities
  macOS            double-click, then "Always Trust" in Keychain Access
  Android          Settings, Security, Install a certificate, CA certificate
  iPhone, iPad     open the file, install the profile, then General, About, Certificate Trust Settings
`;
