/** Why a machine differs from what it was before `relais twin`, when relais has left: besides ../leave/explained.ts. docs/start.md has the same for people. */
import type { Role } from '../leave/explained.ts';

const ofSite: readonly { readonly why: string; readonly lines: RegExp }[] = [
  {
    why: 'the configuration of the site, which replaced the former one',
    lines:
      /^\+ file \/etc\/(nginx|apache2)\/(site\/[\w.-]+|conf(\.d|-enabled)\/site[\w-]*\.conf|sites-(available|enabled)\/(000-0-)?site-[\w.-]+\.conf)$|^- file \/etc\/(nginx|apache2)\/sites-enabled\/[\w.-]+$/,
  },
  { why: 'nothing but Debian’s own page, which relais replaced, was there for IPv6', lines: /^- port tcp \[::\]:80$/ },
];

/**
 * @param found lines of differences()
 * @param ofServer what the server had before: the second machine keeps its copy until `relais twin --undo`
 */
export const unexplainedOfCopy = (
  role: Role,
  found: readonly string[],
  ofServer: ReadonlyMap<string, string>,
): readonly string[] =>
  found.filter((line) => {
    if (role === 'kept') return !ofSite.some(({ lines }) => lines.test(line));
    return (
      role !== 'other' ||
      !ofServer.has(line.replace(/^[+~] (file of [^:]+: )?/, (_, of) => (of === undefined ? '' : 'file ')))
    );
  });
