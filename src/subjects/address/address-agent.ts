/** ocf:relais:address sets an address on one node: see address.sh. */
import { programText } from '../../command/program-text.ts';

export const addressAgent = programText(import.meta.url, './address.sh');

/** The agent reads them for all actions but its monitor. */
export const addressActions = programText(import.meta.url, './address-actions.sh');

/** Shared with ocf:relais:provider-address. */
export const addressFunctions = programText(import.meta.url, './address-functions.sh');
