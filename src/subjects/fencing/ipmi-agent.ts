/** The fence agent for `ipmi:`. Debian's starts Python first, and shows the password in the list of processes. */
import { programText } from '../../command/program-text.ts';

export const ipmiAgentName = 'fence_ipmi';

/** For the input and output of fence agents, see FenceAgentAPI.md of fence-agents. */
export const ipmiAgent = programText(import.meta.url, './ipmi-agent.sh');

const matches =
  (pattern: RegExp) =>
  (value: unknown): boolean =>
    typeof value === 'string' && pattern.test(value);

const isAny = (): boolean => true;

const knownFields: ReadonlyMap<string, (value: unknown) => boolean> = new Map([
  ...['ipmi', 'nodes', 'username', 'password', 'password_script'].map((name) => [name, isAny] as const),
  ...['ipport', 'cipher', 'power_wait', 'power_timeout'].map((name) => [name, matches(/^(0|[1-9]\d*)$/)] as const),
  ['privlvl', matches(/^(operator|administrator)$/)],
]);

/** Whether this agent knows all fields of a device. Debian's agent knows more, and keeps the devices that use them. */
export const fitsIpmiAgent = (device: object): boolean =>
  Object.entries(device).every(([name, value]) => name.startsWith('pcmk_') || knownFields.get(name)?.(value));

/** Whether it is one of the two agents of `ipmi:`. */
export const isIpmiAgent = (agent: string): boolean => agent === ipmiAgentName || agent === 'fence_ipmilan';
