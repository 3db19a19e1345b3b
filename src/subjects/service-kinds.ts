/**
 * All kinds of services. A new one is a folder with a `ServiceKind` (websites/nginx/nginx.ts is a short example), a line here, and a service in
 * src/config/injection.test.ts. test/service-kind.test.ts shows what follows from it.
 */
import { compose } from './compose/compose.ts';
import type { ConfiguredKind, ServiceKind } from './service-kind.ts';
import { apache } from './websites/apache/apache.ts';
import { haproxy } from './websites/haproxy/haproxy.ts';
import { nginx } from './websites/nginx/nginx.ts';
import { unit } from './websites/unit/unit.ts';

export const serviceKinds: readonly ServiceKind[] = [apache, nginx, haproxy, unit, compose];

export const configuredKinds: readonly ConfiguredKind[] = serviceKinds.filter(
  (kind): kind is ConfiguredKind => kind.configuration !== undefined,
);
