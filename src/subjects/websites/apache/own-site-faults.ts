/** Finds mistakes in the admin's own virtual host that Apache reports late, or not at all. */

import type { OwnSite, OwnSiteFault } from '../../service-kind.ts';
import { linesOf } from '../binding.ts';

export const ownSiteFaults = (text: string, site: OwnSite): readonly OwnSiteFault[] => {
  const lines = linesOf(text).filter(({ words }) => words[0] !== '');
  const hosts = lines.filter(({ words }) => /^<VirtualHost$/i.test(words[0] ?? ''));
  // A macro may contain it (mod_macro).
  if (hosts.length === 0 && !lines.some(({ words }) => /^Use$/i.test(words[0] ?? '')))
    return [
      {
        code: 'site/no-virtual-host',
        line: lines[0]?.line ?? 1,
        message: `This file has no virtual host, so ${site.serverName} would not exist, and these lines would change the other sites.`,
        remedy: `Write before them: <VirtualHost *:80> and, on the next line, ServerName ${site.serverName}. Write after them: </VirtualHost>`,
      },
    ];
  return hosts.flatMap(({ line }, at): readonly OwnSiteFault[] => {
    const end = hosts[at + 1]?.line ?? Number.POSITIVE_INFINITY;
    const within = lines.filter((each) => each.line >= line && each.line < end);
    const named = (name: RegExp) => within.find(({ words }) => name.test(words[0] ?? ''));
    const secured = within.find(({ words }) => /^SSLEngine$/i.test(words[0] ?? '') && /^on$/i.test(words[1] ?? ''));
    if (secured === undefined || named(/^(SSLCertificateFile|Include(Optional)?|Use)$/i) !== undefined) return [];
    return [
      {
        code: 'site/no-certificate-named',
        line: secured.line,
        message: 'This virtual host answers by https, but names no certificate. Apache would not start.',
        remedy: site.remedyForCertificate,
      },
    ];
  });
};
