/** The part of `relais status` about certificates. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { servedCertificates } from './certificates-fact.ts';
import { certificates } from './findings.ts';

const slowFacts = { certificates: servedCertificates };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof slowFacts> {}
}

export const status: StatusPart = {
  slowFacts,
  findings: { takeover: [certificates] },
  // A new certificate is requested only after the sites answer.
  afterApply: { harmless: ['status/certificate-ended'], lasts: ['status/certificate-own', 'status/certificate-ends'] },
  meanings: {
    Certificates: [
      ['status/certificate-own', 'the CA has not signed a certificate yet'],
      ['status/certificate-lacks-name', 'a name is missing in the certificate'],
      ['status/certificate-ends status/certificate-ended', 'a certificate expires soon, or has expired'],
    ],
  },
};
