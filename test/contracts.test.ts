/** The Python types of settings and answers are printed from their schemas. `vitest run --project pure test/contracts -u` writes them again. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { pythonTypes } from './support/python-types.ts';

const src = path.join(import.meta.dirname, '../src');
const names = readdirSync(`${src}/contracts`).flatMap((file) => /^([\w-]+)\.ts$/.exec(file)?.[1] ?? []);

it.each(names)('the nodes have the types of %s', async (name) => {
  const exported = (await import(`${src}/contracts/${name}.ts`)) as Record<string, unknown>;
  await expect(pythonTypes(name, exported)).toMatchFileSnapshot(
    `${src}/node/relais/contracts/${name.replaceAll('-', '_')}.py`,
  );
});

it('prints a type before those that use it, and keeps keys that are words of Python', () => {
  const portSchema = z.object({ from: z.int(), kind: z.enum(['tcp', 'udp']).nullable() });
  const settingsSchema = z.object({ ports: z.array(portSchema), limits: z.object({ seconds: z.number() }).optional() });
  expect(pythonTypes('x', { settingsSchema, portSchema }).split('\n\n\n').slice(1)).toEqual([
    'Port = TypedDict(\n    "Port",\n    {\n        "from": int,\n        "kind": Literal["tcp", "udp"] | None,\n    },\n)',
    'class SettingsLimits(TypedDict):\n    seconds: float',
    'class Settings(TypedDict):\n    ports: list[Port]\n    limits: NotRequired[SettingsLimits]\n',
  ]);
});
