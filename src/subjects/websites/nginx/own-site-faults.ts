/** Finds mistakes in the admin's own nginx configuration of a site that nginx -t reports late, or not at all. */

import { type Block, blocksNamed, isBlock, readBlocks, type Statement } from '../../../formats/nginx-blocks.ts';
import type { OwnSite, OwnSiteFault } from '../../service-kind.ts';

export const ownSiteFaults = (text: string, site: OwnSite): readonly OwnSiteFault[] => {
  const statements = readBlocks(text);
  const servers = blocksNamed('server', statements).filter((each) => each.words.length === 1);
  if (servers.length === 0)
    return [
      {
        code: 'site/no-virtual-host',
        line: 1,
        message: 'This file has no server block, so no request gets to its lines.',
        remedy: `Write them into one: server { listen 80; server_name ${site.serverName}; … }`,
      },
    ];
  if (statements.some(hasCertificate)) return [];
  return servers.flatMap((server): readonly OwnSiteFault[] => {
    const secured = server.statements.find(({ words }) => words[0] === 'listen' && words.includes('ssl'));
    if (secured === undefined || server.statements.some(hasCertificate)) return [];
    return [
      {
        code: 'site/no-certificate-named',
        line: secured.line,
        message: 'This server block answers by https, but names no certificate. nginx would not start.',
        remedy: site.remedyForCertificate,
      },
    ];
  });
};

/** An included file may name it, too. */
const hasCertificate = (statement: Statement | Block): boolean =>
  !isBlock(statement) &&
  (statement.words[0] === 'ssl_certificate' ||
    statement.words[0] === 'ssl_reject_handshake' ||
    (statement.words[0] === 'include' && !/mime\.types|fastcgi|proxy_params/.test(statement.words[1] ?? '')));
