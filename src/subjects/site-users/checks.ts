/** Looks on the nodes for what a site's own user would take over, or break. */
import type { Check } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import { hasUser, type OwnedSite, ownedSites } from '../../config/site-accounts.ts';
import { accountComment } from '../../config/site-names.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { textOf } from '../../plan/element.ts';
import { programNamed } from '../packaged/program-list.ts';
import { isGuarded, isUnfitRule, ruleLines, rulesFile, writtenTop } from './htaccess-rules.ts';

/** An account of somebody else may have sudo, ssh keys or other groups. The step that makes accounts looks again. */
export const freeAccounts: Check = {
  id: 'site-users',
  title: 'the users of sites are nobody else’s accounts',
  run: async ({ config, nodes, options }) => {
    const sites = ownedSites(config);
    if (sites.length === 0) return [];
    const ask = script('getent passwd "$@"; getent group "$@"; :', ...sites.map(({ user }) => user));
    const found = nodes.map(async ({ node, host }) => {
      const entries = (await host.run(ask, options)).stdout.split('\n').map((line) => line.split(':'));
      return sites.flatMap(({ user, place }) => {
        const entry = entries.find(([name]) => name === user);
        if (entry === undefined || entry[4] === accountComment) return [];
        const isGroup = entry[4] === undefined;
        return fault('check/site-user-taken', {
          ...{ host: node.name, place },
          message: `${node.name} has ${isGroup ? 'a group' : 'an account'} ${user} already. The site would get all its rights.`,
          remedy: `Choose another name for user.${isGroup ? '' : ` Or, if it is only this site's, type there: usermod -c '${accountComment}' ${user}`}`,
        });
      });
    });
    return (await Promise.all(found)).flat();
  },
};

/**
 * Only before Apache changes over, because it reads the whole folder. A folder in it may just have been deleted, which
 * -ignore_readdir_race does not excuse.
 */
export const readRules = `[ ! -e "$1" ] && [ -d "$2" ] || exit 0
cd "$2" || exit
{ errors=$(LC_ALL=C find . -name .htaccess -type f -exec sh -c 'for f; do
  printf "\\0%s\\0" "$f"; head -c 65536 "$f" | tr -d "\\0"; done' sh {} + 2>&1 >&3); } 3>&1 ||
  ! printf '%s\\n' "$errors" | grep -v ': No such file or directory$' >&2`;

export const liveAccessRules: Check = {
  id: 'site-htaccess',
  title: 'sites that get a user keep the rules of their .htaccess',
  run: async ({ config, nodes, options, desired }) => {
    if (desired === undefined) return [];
    const sites = config.services.flatMap(({ server }) => (server?.kind === 'apache' ? server.sites : []));
    const found = nodes.flatMap(({ node, host }) =>
      sites
        .filter(hasUser)
        .filter((site) => isGuarded(site) && (programNamed(site.program)?.hasPlugins ?? site.program === undefined))
        .map(async (site) => {
          const path = rulesFile(site, 'relais');
          const answer = await host.run(withTimeout(script(readRules, path, writtenTop(site)), 300_000), options);
          if (answer.exitCode !== 0) return [unread(site, node.name)];
          const kept = ruleLines(textOf(desired.nodes.get(node.name)?.get(`file ${path}`)));
          const parts = answer.stdout.split('\0').slice(1);
          return parts.flatMap((name, at) =>
            at % 2 === 0 ? judgeRules({ site, host: node.name, name, text: parts[at + 1] ?? '' }, kept) : [],
          );
        }),
    );
    return (await Promise.all(found)).flat();
  },
};

const unread = (site: OwnedSite, host: string): Diagnostic =>
  fault('check/site-htaccess', {
    ...{ host, place: site.place },
    message: `The .htaccess files of ${site.serverName} could not be read on ${host}.`,
    remedy: `To see why, type there: find ${writtenTop(site)}/ -name .htaccess`,
  });

interface LiveRules {
  readonly site: OwnedSite;
  readonly host: string;
  /** As find(1) prints it. */
  readonly name: string;
  readonly text: string;
}

/** @param kept the lines that Apache gets from the admin's folder */
const judgeRules = ({ site, host, name, text }: LiveRules, kept: readonly string[]): readonly Diagnostic[] => {
  const [about, file] = [{ host, place: site.place }, visible(`${writtenTop(site)}${name.slice(1)}`)];
  const keep = site.isUserUnwritten ? '\nTo keep the site as it is, write there: user: www-data' : '';
  if (name === './.htaccess' && site.program === undefined)
    return ruleLines(text).every((line) => kept.includes(line))
      ? []
      : [
          fault('check/site-htaccess', {
            ...about,
            message: `${file} on ${host} has rules that your folder lacks. With a user, Apache reads only yours.`,
            remedy: `Read that file, and copy it to the same place in the folder of root.${keep}`,
          }),
        ];
  return ruleLines(text).some(isUnfitRule)
    ? [
        (site.isUserUnwritten ? fault : warning)('check/site-htaccess', {
          ...about,
          message: `With a user, Apache does not accept ${file} on ${host}: visitors get HTTP 500 for that folder.`,
          remedy: `If they need the folder, keep only Order, Allow and Deny there.${site.isUserUnwritten ? ` If not, write at the site: user: ${site.user}` : ''}${keep}`,
        }),
      ]
    : [];
};
