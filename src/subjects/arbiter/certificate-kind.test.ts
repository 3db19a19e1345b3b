import { expect, it } from 'vitest';
import type { CertificateElement } from '../../plan/element.ts';
import { certificateQuery } from './certificate-kind.ts';

const about = { kind: 'certificate', node: 'one', origin: { file: '', line: 1, column: 1 }, authority: '' } as const;
const ofNode: CertificateElement = { ...about, of: 'cluster', cluster: 'arb' };
const read = (stdout: string, desired: CertificateElement) =>
  certificateQuery.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 }, desired);

/** As an arbiter of the lab made them: both are public. */
const authority = `-----BEGIN CERTIFICATE-----
MIICtzCCAZ+gAwIBAgIBZTANBgkqhkiG9w0BAQsFADASMRAwDgYDVQQDEwdRTmV0
IENBMCAXDTI2MTIxODE1NDExOVoYDzIxMjYxMjE4MTU0MTE5WjASMRAwDgYDVQQD
EwdRTmV0IENBMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA4YQrDOhU
zZc67ji0/OWugLwVAaViIdSEJt/8fmBaiB/M9I7km+rytwt+TbMPyoLDZAANhp80
vurLNuQ62N13hKaXL2KbZXIJxv1NebvxeZsLStqEdpDoEAiKvExY7Ns2dulMj93I
C8d5tMr6xupZOmgMV7s/d8P7eNeD7uMhJUqGkiE0omQ/AZbSreJWMvWMbiIRxl7I
+k/9dZsmehfHQnL9WtWE+m2VuVSDWGSanv7JERMfAnovDznDzyGgg38gu6AFIvUZ
UARayNSUC15+Pjc6RO+I8O1QIluBn/otq+j3wsSQXlY+1fU01hLB3mkv1/lOkWOa
e9j+T6VGj0dzNQIDAQABoxYwFDASBgNVHRMBAf8ECDAGAQH/AgEAMA0GCSqGSIb3
DQEBCwUAA4IBAQBDVGpY8/2/N4Lc2mzNdAO2I7CgwHTdjPZBilAZ0B74agateaxa
5RNs2W8Ej00dPQ7lwkntka+5/JmKcL/mkqiLxs5bH7vKoEgFeO+P1k59v2tUfnpW
uU4ycKXPC++ZjK2Xkem/NWDKLw7qvwk3qQ7YbsfmJ4UqpgfjhU95og+6SmasUz6T
GRdcJccfUAjnP2gfbKBIbpebIr0COgCk2QlJanJDoaKnOr1OFhNA9loFRbSIGfVq
5SwaO0qB4gGg95x6D3E5qXdXbsuy48S+dfHoIRSOpz+lUwLJ8P8P8nl7oChTDVzj
ba1MmxmoMc17gAdUJpUHxR8u5YMcOVWcCPJm
-----END CERTIFICATE-----`;

const signed = `-----BEGIN CERTIFICATE-----
MIICmzCCAYOgAwIBAgIBZzANBgkqhkiG9w0BAQsFADASMRAwDgYDVQQDEwdRTmV0
IENBMCAXDTI2MTIxODE1NDEzOFoYDzIxMjYxMjE4MTU0MTM4WjAOMQwwCgYDVQQD
EwNhcmIwggEiMA0GCSqGSIb3DQEBAQUAA4IBDwAwggEKAoIBAQDhZTYrr6GVENKC
N0vde70DKilggAShZ2riwuUe4UDLgeIzEKaJHJCIMCeKRFOKWbESOezJoYgTDwR0
4wZD5f+4bYRb6SIpJIDZ1dMXAXfq/F6Egn8+a+FTQ84o0XwBMLaLDsG9ANLsZT60
FkLPRcjUihtrhJ48pIFVTmhukLzHSfB2qip0ZLA6fU4Z9jRrK7tQ/IsQSKNoDSOL
GsW2FiVTLF2dhBV+TlggQfXt8iWpRNNEXU/I3T0D7i8wpLVKucoq4TTm85vwPAaM
vAx5ZWelMAmfGFD6ozC9tUv0R98AeOHFTBj0wR12I7B9IZsRsT1C8w0afQ8JZYe9
RDnyJ0xxAgMBAAEwDQYJKoZIhvcNAQELBQADggEBAGDY8zxXkSMuWQaNUHYZTE0B
tBJBYeQBmNojKlQ1+ci0WkHTk5pGzz98NVQ01vEduAUeaEumz/RyGDUAI+ns2+ZM
XkjaFB9Sn+t2XIGFMnqWNkLDu36CGKI0KGPgTrMbNg343bnmmBuayGQBN5I0KWkv
CTxDtgbBeqKqgfjQinpmS/gcKTLIopnr08av94JXWI0nVsU6Ty/tjbYsplfAMeqB
d6NmB7x11b4eObTM6c7omSIjz+3P+oBUqSTHCrv2T4IHpDLWILFnzHeGEo4n0bCs
47W0YCg+v48fsRIl3u1r4OutnA58QEojgLM92W5o1XETJctIdiwEFJAQQpgnP2E=
-----END CERTIFICATE-----`;

it('a node has its certificate where the arbiter’s own CA signed it, and for that cluster', () => {
  expect(read(`${authority}\n${signed}`, ofNode)).toMatchObject({ cluster: 'arb', authority: expect.any(String) });
  // Cut off between the two; signed by another that calls itself the same.
  expect(read(authority, ofNode)).toBeUndefined();
  expect(read(`${signed}\n${signed}`, ofNode)).toBeUndefined();
  expect(read('', ofNode)).toBeUndefined();
  expect(read('-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n', ofNode)).toBeUndefined();
});

it('the arbiter says who is connected to it by the cluster’s name', () => {
  const said = `${authority}\nclient\t\t::ffff:10.91.7.11:42258\nclient\t\t2001:db8::2:40922\n`;
  expect(read(said, { ...ofNode, of: 'arbiter' })).toMatchObject({ clients: ['10.91.7.11', '2001:db8::2'] });
});
