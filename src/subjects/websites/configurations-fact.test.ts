import { expect, it } from 'vitest';
import { describeConfigurationFault } from '../service-kind.ts';
import { configurationFaults } from './configurations-fact.ts';

const failed = "Action 'configtest' failed.\nThe Apache error log may have more information.\n";
const apacheSaying = (words: string, exitCode = 1) =>
  configurationFaults
    .read({ exitCode: 0, stdout: `== apache ${exitCode}\n${words}${failed}\n`, stderr: '', elapsedMs: 1 })
    .get('apache');

it('names the file, the line, and what Apache says of it', () => {
  const fault = apacheSaying(
    "AH00526: Syntax error on line 7 of /etc/apache2/conf-enabled/by-hand.conf:\nInvalid command 'Nonsense', perhaps misspelled or defined by a module not included in the server configuration\n",
  );
  expect(fault).toEqual({
    output: "Invalid command 'Nonsense'",
    at: { file: '/etc/apache2/conf-enabled/by-hand.conf', line: 7 },
  });
  expect(fault && describeConfigurationFault(fault)).toBe(
    "line 7 of /etc/apache2/conf-enabled/by-hand.conf: Invalid command 'Nonsense'",
  );
});

it('has a fault that Apache ties to no line', () => {
  expect(apacheSaying('AH00534: apache2: Configuration error: No MPM loaded.\n')).toEqual({
    output: 'Configuration error: No MPM loaded.',
  });
});

it('tells nothing of a server that is content, not installed, or was stopped', () => {
  for (const exitCode of [0, 127, 124]) expect(apacheSaying('', exitCode)).toBeUndefined();
  expect(configurationFaults.read({ exitCode: 0, stdout: '', stderr: '', elapsedMs: 1 }).size).toBe(0);
});
