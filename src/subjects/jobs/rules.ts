/** Rules about `jobs:` and `workers:` that single fields do not show: each command needs an address, a folder and a user. */
import type { Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';

export const commandRules =
  (section: 'jobs' | 'workers'): Rule =>
  ({ services, isSound }, yaml) =>
    services.flatMap(({ name: service, path, sites }): readonly Diagnostic[] => {
      const commands = valueAt(yaml.value, [...path, section]);
      if (typeof commands !== 'object' || commands === null || !isSound([...path, section])) return [];
      if (valueAt(yaml.value, [...path, 'address']) === undefined) {
        return [
          fault('config/job-without-address', {
            place: yaml.keyPlace([...path, section]),
            message: `${service} has no address, so it is not clear on which node its ${section} run.`,
            remedy: `Write the ${section} at the service with the address. If its site points to ${service}, they get the folder and the environment of ${service}.`,
          }),
        ];
      }
      const names = sites.flatMap((site) => (valueAt(yaml.value, [...site.path, 'root']) ? [site.name] : []));
      const isStack = (named: unknown): boolean =>
        section === 'jobs' &&
        sites.some((site) => site.name === named && valueAt(yaml.value, [...site.path, 'compose']));
      return Object.keys(commands).flatMap((name): readonly Diagnostic[] => {
        const at = [...path, section, name];
        const [run, site, folder, user] = ['run', 'site', 'folder', 'user'].map((key) =>
          valueAt(yaml.value, [...at, key]),
        );
        if (run === undefined) return [];
        if (valueAt(yaml.value, [...at, 'container']) !== undefined) {
          const message = `${name} runs in a container, which does not have the folder of a site.`;
          const remedy = 'Remove site. For a folder in the container, write folder: and its path there.';
          return site === undefined
            ? []
            : [fault('config/job-site', { place: yaml.keyPlace([...at, 'site']), message, remedy })];
        }
        if (site !== undefined && !names.includes(String(site))) {
          return [
            fault('config/job-site', {
              place: yaml.valuePlace([...at, 'site']),
              message: `${service} has no site ${String(site)} with a folder.`,
              remedy: isStack(site)
                ? 'Remove site, and name the container by its stack and its service in compose.yaml: container: STACK-SERVICE'
                : names.length === 0
                  ? 'Remove site, and write folder: with the path on the nodes.'
                  : `Use ${names.join(' or ')}.`,
            }),
          ];
        }
        if (site === undefined && folder === undefined && names.length > 1) {
          return [
            fault('config/job-site', {
              place: yaml.keyPlace(at),
              message: `${service} has several sites, so it is not clear in whose folder ${name} runs.`,
              remedy: `Add the site to ${name}: site: ${names[0]}.`,
            }),
          ];
        }
        if (user !== undefined || names.length > 0) return [];
        return [
          fault('config/job-user', {
            place: yaml.keyPlace(at),
            message: `It is not clear which user runs ${name}, because ${service} has no site with a folder.`,
            remedy: /^podman\s/.test(String(run))
              ? `podman needs root. Add to ${name}: user: root.`
              : `Add the user of the program to ${name}: user: www-data.`,
          }),
        ];
      });
    });
