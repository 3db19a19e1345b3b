/** Asks whether relais can run a command on a host. */
import { command } from '../command/command.ts';
import { type Host, HostError } from './host.ts';

export const acceptsLogin = async (host: Host, signal?: AbortSignal): Promise<boolean> => {
  try {
    await host.run(command('true'), signal === undefined ? {} : { signal });
    return true;
  } catch (error) {
    if (error instanceof HostError) return false;
    throw error;
  }
};
