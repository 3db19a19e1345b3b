/** Checks an admin's own certificate before it is copied to a node: its key, its end date, its names and its chain. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { ServiceConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../diagnostic/diagnostic.ts';
import type { ControllerContent } from '../subjects/service-kind.ts';

/** Warn three weeks before a certificate expires. */
const soonMs = 21 * 86_400_000;

export const checkOwnCertificate = (
  { name, server, tls }: ServiceConfig,
  content: Pick<ControllerContent, 'textOf' | 'secretOf'>,
  now = Date.now(),
): readonly Diagnostic[] => {
  if (tls?.cert === undefined || tls.key === undefined) return [];
  const { cert, key, place } = tls;
  const say = (severity: typeof fault, code: string, message: string, remedy: string): readonly Diagnostic[] => [
    severity(`tls/${code}`, { place, message, remedy }),
  ];
  const certificate = parse(() => new X509Certificate(content.textOf(cert)));
  if (certificate === undefined) {
    return say(
      fault,
      'no-certificate',
      `${cert} contains no certificate.`,
      'Use a PEM file that begins with BEGIN CERTIFICATE.',
    );
  }
  const privateKey = parse(() => createPrivateKey(content.secretOf(key).reveal()));
  if (privateKey === undefined) {
    const remedy = `Use its PEM file. If the key has a passphrase, remove that first: openssl pkey -in ${key} -out site.key`;
    return say(fault, 'no-key', `${key} contains no key that works without a passphrase.`, remedy);
  }
  if (!certificate.checkPrivateKey(privateKey)) {
    return say(
      fault,
      'key-of-another',
      `The key in ${key} does not belong to the certificate in ${cert}.`,
      'Use the key and the certificate that belong together.',
    );
  }
  const endsMs = Date.parse(certificate.validTo);
  const names = (server?.sites ?? []).flatMap(({ serverName, aliases }) => [serverName, ...aliases]);
  const uncovered = names.filter((each) => certificate.checkHost(each) === undefined);
  return [
    ...(endsMs < now
      ? say(
          fault,
          'expired',
          `The certificate of ${name} expired on ${day(endsMs)}: browsers would reject it.`,
          'Get a new certificate, or let relais renew it automatically: tls: auto.',
        )
      : endsMs - now < soonMs
        ? say(
            warning,
            'ends-soon',
            `The certificate of ${name} expires on ${day(endsMs)}.`,
            'Get a new certificate, or let relais renew it automatically: tls: auto.',
          )
        : []),
    ...(uncovered.length === 0
      ? []
      : say(
          fault,
          'names-missing',
          `The certificate of ${name} is not valid for ${uncovered.join(', ')}: browsers would reject it there.`,
          'Get a certificate with all names of the service, or move that site to its own service.',
        )),
    ...(certificate.issuer === certificate.subject ||
    /BEGIN CERTIFICATE[\s\S]*BEGIN CERTIFICATE/.test(content.textOf(cert))
      ? []
      : say(
          warning,
          'no-chain',
          `${cert} contains the certificate without its chain: some browsers and most programs would not trust it.`,
          'Add the certificates of its issuer to the end of the same file. Such a file is often called fullchain.pem.',
        )),
  ];
};

const parse = <T>(read: () => T): T | undefined => {
  try {
    return read();
  } catch {
    return undefined;
  }
};

const day = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
