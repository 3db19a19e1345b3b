/** Finds the resource of a service address in a cluster. */
import type { ServiceConfig } from './cluster-config.ts';

export const addressId = (service: Pick<ServiceConfig, 'name'>): string => `${service.name}-ip`;

/** Whether an agent sets a service address: IPaddr2, or relais's own agent since 0.1. */
export const isAddressAgent = (type: string | undefined): boolean =>
  type === 'address' || type === 'provider-address' || type === 'IPaddr2';
