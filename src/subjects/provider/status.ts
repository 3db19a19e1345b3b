/** The part of `relais status` about providers of rented servers. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { addressesAtProviders } from './findings.ts';
import { expiringLogins } from './login-findings.ts';
import { providerAddresses, providerLogins } from './provider-fact.ts';

const facts = { providerAddresses, providerLogins };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { address: [addressesAtProviders], takeover: [expiringLogins] },
  meanings: {
    Services: [
      ['status/login-expires', 'the login for a provider expires soon, or has expired'],
      ['status/provider-silent', 'the provider does not report who has an address'],
      ['status/provider-refused', 'the provider refuses changes'],
      ['status/provider-differs', 'the provider sends visitors to the wrong server, for up to 4 minutes'],
    ],
  },
};
