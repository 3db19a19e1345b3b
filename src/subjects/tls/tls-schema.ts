/** The schema of `tls:`: HTTPS for the sites of a service, and the source of its certificates. */
import * as z from 'zod';
import { nameOf, textOf } from '../../config/grammar/grammar.ts';
import { described, path, yesOrNo } from '../../config/schema/fields.ts';

const email = textOf({
  code: 'config/bad-email',
  why: (text) => (/^[\w.+-]+@[A-Za-z0-9][A-Za-z0-9.-]*$/.test(text) ? undefined : 'is not an email address'),
  remedy: 'Write the address for messages about problems with certificates: admin@example.org.',
});

const directory = textOf({
  code: 'config/bad-acme-directory',
  why: (text) => {
    const odd = /[^\w.~:/?=&%-]/u.exec(text)?.[0];
    if (odd !== undefined) return `holds ${nameOf(odd)}`;
    return text.startsWith('https://') && URL.canParse(text) ? undefined : 'is not a URL that begins with https://';
  },
  pattern: '^https://',
  remedy: 'Write the directory URL of the certificate authority (RFC 8555): https://acme.example.org/directory.',
});

const keyId = textOf({
  code: 'config/bad-key-id',
  why: (text) => {
    if (text === '') return 'is empty';
    const odd = /[^\w.~+/=-]/u.exec(text)?.[0];
    return odd === undefined ? undefined : `holds ${nameOf(odd)}`;
  },
  pattern: '^[A-Za-z0-9_.~+/=-]+$',
  remedy: 'Write the key ID that the certificate authority shows next to the key (EAB KID).',
});

const ways = {
  redirect: described(yesOrNo(), 'Redirects http to https. Default: yes.', 'no').optional(),
  hsts: described(
    yesOrNo(),
    'Tells browsers to use only https for a year (RFC 6797). This cannot be undone quickly. Default: no.',
    'yes',
  ).optional(),
};

export const tlsSchema = described(
  z.union([
    described(
      z.enum(['auto', 'own']),
      'auto: certificates of Let’s Encrypt, which each node gets and renews. own: certificates of the cluster’s own CA, for names in your own network. relais ca prints the certificate that browsers must trust.',
      'auto',
    ),
    z.strictObject({
      cert: described(
        path('Write the path of a PEM file: ./site.pem.'),
        'Your certificate, followed by its chain.',
        './site.pem',
      ),
      key: described(
        path('Write the path of a PEM file: ./site.key.'),
        'Its key, without a passphrase. relais never shows it in a plan or log.',
        './site.key',
      ),
      ...ways,
    }),
    z.strictObject({
      issuer: described(
        z.enum(['auto', 'own']),
        'The certificate authority: auto or own, as in the short form.',
        'auto',
      ),
      email: described(
        email,
        'An email address for messages of the certificate authority. Let’s Encrypt sends none. For alerts of relais, see notify.',
        'admin@example.org',
      ).optional(),
      directory: described(
        directory,
        'The directory URL of an ACME CA other than Let’s Encrypt.',
        'https://acme.example.org/directory',
      ).optional(),
      eab: described(
        z.strictObject({
          id: described(keyId, 'The ID of the key, as the certificate authority shows it.', 'V3YEGwQ2hbnA3hNw4dLyTg'),
          key: described(
            path('Write the path of the file with the key: ./zerossl.key.'),
            'A file with the key (EAB HMAC key). relais never shows it in a plan, a log or a list of processes.',
            './zerossl.key',
          ),
        }),
        'For CAs that require an account first, such as ZeroSSL, Google or Sectigo (external account binding): the key of this account.',
      ).optional(),
      ca: described(
        path('Write the path of a PEM file: ./our-ca.pem.'),
        'The root certificate for the URL of this CA, if that is not a public one. relais trusts it only to get certificates.',
        './our-ca.pem',
      ).optional(),
      ...ways,
    }),
  ]),
  'HTTPS for all sites of the service: auto (Let’s Encrypt), own (the cluster’s own CA), or your certificate and its key.',
  'auto',
);

export type TlsContent = z.output<typeof tlsSchema>;
