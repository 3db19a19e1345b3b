/** Types that both the kinds of service and their list need. */
import type { ServiceConfig } from './cluster-config.ts';

/** A service, or a program without its own address. */
export type Served = Pick<ServiceConfig, 'name' | 'server' | 'tls'> &
  Partial<Pick<ServiceConfig, 'address' | 'moreAddresses' | 'sync' | 'valkey' | 'databases'>>;
