/** Reads from a unit's files what a command needs to run like that unit: systemd.exec(5). */

export type Setting = readonly [key: string, value: string];

const lists = ['Environment', 'EnvironmentFile', 'SupplementaryGroups', 'StateDirectory'];
const singles = ['User', 'Group', 'DynamicUser', 'WorkingDirectory', 'UMask'];

/** @param text the unit file, followed by its drop-ins: systemd.syntax(7) */
export const readUnitSettings = (unit: string, text: string): readonly Setting[] => {
  const lines = text
    .replaceAll(/^[ \t]*[#;].*\r?\n/gm, '')
    .replaceAll(/\\\r?\n/g, ' ')
    .split('\n');
  let settings: Setting[] = [];
  for (const line of lines) {
    const [, key = '', value = ''] = /^(\w+)\s*=\s*(.*)$/.exec(line.trim()) ?? [];
    if (![...lists, ...singles].includes(key)) continue;
    if (value === '' || singles.includes(key)) settings = settings.filter(([other]) => other !== key);
    if (value !== '') settings.push([key, expandSpecifiers(unit, value)]);
  }
  return settings;
};

/** systemd.unit(5), "SPECIFIERS". systemd-run expands none. */
const expandSpecifiers = (unit: string, value: string): string => {
  const name = unit.replace(/\.service$/, '');
  const [prefix = '', instance = ''] = name.split('@');
  const known: Readonly<Record<string, string>> = {
    ...{ '%': '%', n: unit, N: name, p: prefix, i: instance, I: instance.replaceAll('-', '/') },
    ...{ C: '/var/cache', E: '/etc', L: '/var/log', S: '/var/lib', t: '/run' },
  };
  return value.replaceAll(/%(.)/g, (whole, letter: string) => known[letter] ?? whole);
};

export const hasDynamicUser = (settings: readonly Setting[]): boolean =>
  settings.some(([key, value]) => key === 'DynamicUser' && /^(1|yes|true|on)$/i.test(value));

/** For systemd-run(1). Of two values for the same key, the later one counts. */
export const propertyWords = (settings: readonly Setting[]): readonly string[] =>
  settings.map(([key, value]) => `--property=${key}=${value}`);
