/** Runs the nodes' program for providers as a node would, in a folder of its own. */
import { spawn } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ProviderKind } from '../../src/extras/lab/providers/provider-api.ts';
import { providerSchemas } from './provider-schemas.ts';

const inFolder = `import sys
from relais.provider import files, main
files.SETTINGS = sys.argv.pop(1)
files.MEMORY = f"{files.SETTINGS}/memory"
main.main()`;

interface ProgramParts {
  /** The name of its driver. */
  readonly kind: string;
  readonly login: Readonly<Record<string, string>>;
  /** Node → address; the first one runs the program. */
  readonly nodes: Readonly<Record<string, string>>;
  readonly addresses: readonly string[];
}

interface ProviderProgram {
  /** @returns its exit code and all that it prints. @param limitS how long it may try */
  readonly run: (here: string, limitS: number, ...words: readonly string[]) => Promise<string>;
  /** The arguments of each curl, as other users of the node see them. */
  readonly seenArguments: () => string;
  readonly remove: () => void;
}

/** @param requests of startProvider. @returns what the provider does not accept */
export const faultsOf = (requests: readonly string[], kind: ProviderKind): readonly string[] => {
  const { faultsOfRequest } = providerSchemas(kind);
  return requests.flatMap((line) => {
    const [, method = '', path = '', body = ''] = /^(\S+) (\S+?)(?: (.*))?: (?:\d+|no answer)$/.exec(line) ?? [];
    return faultsOfRequest({ method, path, body }).map((fault) => `${line}: ${fault}`);
  });
};

export const providerProgram = ({ kind, login, nodes, addresses }: ProgramParts): ProviderProgram => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-provider-'));
  const seen = path.join(folder, 'arguments');
  mkdirSync(path.join(folder, 'bin'));
  writeFileSync(seen, '');
  const curl = path.join(folder, 'bin/curl');
  writeFileSync(curl, `#!/bin/sh\necho "$*" >>'${seen}'\nexec /usr/bin/curl "$@"\n`);
  chmodSync(curl, 0o755);
  for (const here of Object.keys(nodes)) {
    const own = path.join(folder, here);
    mkdirSync(own);
    const known = {
      ...{ here, fencing: kind, addresses: addresses.map((ip) => ({ ip, provider: kind })) },
      nodes: Object.fromEntries(Object.entries(nodes).map(([name, address]) => [name, [address]])),
    };
    writeFileSync(path.join(own, 'provider.json'), JSON.stringify(known));
    writeFileSync(path.join(own, `provider-${kind}`), JSON.stringify(login));
  }
  return {
    run: async (here, limitS, ...words) => {
      const env = { ...process.env, PATH: `${folder}/bin:${process.env.PATH}`, LIMIT: String(limitS) };
      const child = spawn('python3', ['-Sc', inFolder, path.join(folder, here), ...words], { env, timeout: 25_000 });
      let output = '';
      for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk));
      const code = await new Promise((resolve) => child.on('close', resolve));
      return `${code} ${output}`.trim();
    },
    seenArguments: () => readFileSync(seen, 'utf8'),
    remove: () => rmSync(folder, { recursive: true }),
  };
};
