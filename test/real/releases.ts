/** The Debian releases on whose hosts a file's tests run. */
import type { DebianRelease } from '../../src/extras/lab/lab.ts';
import { isAll } from './extent.ts';

/** Both with RELAIS_TESTS=all; otherwise the newer one, since each takes minutes. */
export const releases: readonly DebianRelease[] = isAll ? ['13', '12'] : ['13'];
