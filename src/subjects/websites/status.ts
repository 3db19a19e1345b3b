/** The part of `relais status` about servers and their pages. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { pageAnswers } from './answers-fact.ts';
import { backendsWithoutServer } from './backend-findings.ts';
import { haproxyBackends } from './backends-fact.ts';
import { configurationFaults } from './configurations-fact.ts';
import { missingElsewhere } from './findings.ts';
import { maintenanceNotes } from './front/maintenance.ts';
import { missingInstances, pages, poorPages, serverConfigurations, silentInstances } from './service-findings.ts';

const facts = { pageAnswers, haproxyBackends };

const slowFacts = { configurationFaults };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts & typeof slowFacts> {}
}

export const status: StatusPart = {
  facts,
  slowFacts,
  preventsTakeover: ['status/instance-missing', 'status/instance-silent', 'status/page-refused-elsewhere'],
  findings: {
    pages: [pages, poorPages, backendsWithoutServer, ({ config }) => maintenanceNotes(config)],
    takeover: [missingInstances, silentInstances, missingElsewhere, serverConfigurations],
  },
  afterApply: {
    lasts: ['status/page-refused-elsewhere', 'status/server-configuration', 'status/late-page', 'status/empty-page'],
  },
  meanings: {
    Services: [
      ['status/no-page status/error-page', 'a site does not answer, or with an error'],
      ['status/empty-page', 'a site shows an empty page'],
      ['status/maintenance-page', 'a site shows its maintenance page'],
      ['status/late-page', 'visitors wait more than 2 seconds for a page'],
      ['status/unknown-server status/other-site', 'another server or another site answers'],
      ['status/served-elsewhere', 'a node without the address answers for it'],
      ['status/instance-missing', 'a server does not run on a node, which could not take over'],
      ['status/instance-silent', 'a server runs on a node, but its page has errors there'],
      ['status/spare-unproven', 'a page fails next to PostgreSQL’s standby, perhaps because it writes'],
      ['status/page-refused-elsewhere', 'a node serves a page to itself, but not to other machines'],
      ['status/page-missing-elsewhere', 'a page would have errors after a move'],
      [
        'status/page-differs',
        'visitors would get another page after a move: three times as large or small, or a redirect',
      ],
      ['status/server-configuration', 'a server could not restart: its configuration has an error'],
      ['status/backend-down', 'HAProxy finds no working server for a backend'],
    ],
  },
};
