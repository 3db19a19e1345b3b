/**
 * All kinds of services. A new one is a folder next to this file with a `ServiceKind` (nginx/nginx.ts is a short example), a line here, and a service in
 * src/config/injection.test.ts. test/service-kind.test.ts shows what follows from it.
 */
import { compose } from '../compose/compose.ts';
import { apache } from './apache/apache.ts';
import { haproxy } from './haproxy/haproxy.ts';
import { nginx } from './nginx/nginx.ts';
import type { ConfiguredKind, ServiceKind } from './service-kind.ts';
import { unit } from './unit/unit.ts';

export const serviceKinds: readonly ServiceKind[] = [apache, nginx, haproxy, unit, compose];

export const configuredKinds: readonly ConfiguredKind[] = serviceKinds.filter(
  (kind): kind is ConfiguredKind => kind.configuration !== undefined,
);
