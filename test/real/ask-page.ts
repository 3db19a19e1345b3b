/** A visitor's request for the site through its address. */

import { servedByHeader } from '../../src/config/site-names.ts';
import { askPage } from '../../src/hosts/ask-page.ts';
import { serverName } from './two-nodes.ts';

/** Status, serving node and size, or why there was no answer. */
export const visit = (ip: string, timeoutMs = 5000): ReturnType<typeof askPage> =>
  askPage({ ip, port: 80, site: serverName, path: '/', timeoutMs, nodeHeader: servedByHeader });
