/** `maintenance:` of a site: visitors get one page with HTTP 503. relais's own requests get it with 200, so nothing fails over. */

import * as z from 'zod';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { described, isNo, isYes, path } from '../../../config/schema/fields.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { type Diagnostic, note } from '../../../diagnostic/diagnostic.ts';
import type { Element } from '../../../plan/element.ts';
import type { ConfiguredKind, ElementContext } from '../../service-kind.ts';
import { inUtf8, maintenanceVariable } from '../../visitors/requests.ts';

export const maintenanceSchema = described(
  z.union([
    z.boolean(),
    path('Write yes, or the path of an HTML file, relative to relais.yaml: ./maintenance.html.', (text) =>
      isYes(text) || isNo(text) || /[./]/.test(text) ? undefined : 'is neither yes, no, nor the name of an HTML file',
    ),
  ]),
  'Visitors get a maintenance page with HTTP 503, and no request reaches the application. yes gives a short page in English; a path gives your HTML file. Default: no.',
  './maintenance.html',
);

const usualPage = `<!DOCTYPE html>
<html lang="en">
<meta name="viewport" content="width=device-width">
<title>Down for maintenance</title>
<h1>Down for maintenance</h1>
<p>Please try again later. If you sent a form, it was not saved.</p>
</html>
`;

const pageFile = (folder: string, { serverName }: SiteConfig): string => `${folder}/relais/${serverName}.html`;

export const maintenanceElements = (
  { server, node, content }: ElementContext,
  { name, configuration: { folder } }: ConfiguredKind,
): readonly Element[] =>
  server.sites.flatMap((site): readonly Element[] => {
    if (site.maintenance === undefined) return [];
    const text = inUtf8(site.maintenance.page === undefined ? usualPage : content.textOf(site.maintenance.page));
    const file = { node: node.name, path: pageFile(folder, site), content: text };
    return [{ kind: 'file', ...file, mode: 0o644, owner: 'root:root', of: name, origin: site.place }];
  });

const ownAgents = '^relais(-drill)?$';
const headers = ['Retry-After 300', 'Cache-Control no-store'];

/** In place of all that the server block answers. */
export const nginxMaintenance = (site: SiteConfig): readonly string[] => [
  ...headers.map((header) => `add_header ${header} always;`),
  'location / {',
  `    if ($http_user_agent ~ "${ownAgents}") { rewrite ^ /.maintenance.html last; }`,
  '    error_page 503 /.maintenance.html; return 503;',
  '}',
  `location = /.maintenance.html { internal; alias ${pageFile('/etc/nginx', site)}; }`,
];

/** In place of all that the virtual host answers. An <If> would also win over the answer to ACME. */
export const apacheMaintenance = (site: SiteConfig): readonly string[] => {
  const answer = (status: number, condition: string): readonly string[] => [
    `<If "${condition}">`,
    `    Redirect ${status}`,
    `    ErrorDocument ${status} "%{file:${pageFile('/etc/apache2', site)}}"`,
    '    Require all granted',
    '</If>',
  ];
  const isPage = '%{REQUEST_URI} !~ m#^/[.]well-known/acme-challenge/#';
  return [
    ...headers.map((header) => `Header always set ${header}`),
    `SetEnvIfExpr true suppress-error-charset ${maintenanceVariable}`,
    ...answer(503, isPage),
    ...answer(200, `${isPage} && %{HTTP_USER_AGENT} =~ /${ownAgents}/`),
  ];
};

/** All checks pass, so only this reminds the admin. */
export const maintenanceNotes = ({ services }: ClusterConfig): readonly Diagnostic[] =>
  services
    .flatMap(({ server }) => server?.sites ?? [])
    .filter(({ maintenance }) => maintenance !== undefined)
    .map(({ serverName, place }) =>
      note('status/maintenance-page', {
        place,
        message: `With this file, all visitors of ${serverName} get its maintenance page (HTTP 503).`,
        remedy: 'To open the site, remove its maintenance:, and run relais apply.',
      }),
    );
