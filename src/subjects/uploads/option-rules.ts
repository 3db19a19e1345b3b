/** Finds options of a folder that have no effect. These are warnings, because released files may have them. */
import type { Rule } from '../../config/draft.ts';
import { valueAt, type YamlPath } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';
import { type Diagnostic, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { optionsOf, type SyncOptions, syncSchema } from './synced-folder-schema.ts';

export const pathsHaveEffect: Rule = ({ services }, yaml) =>
  services.flatMap(({ path }) =>
    (syncSchema.safeParse(valueAt(yaml.value, [...path, 'sync'])).data ?? []).flatMap((entry, index) =>
      optionsOf([entry]).flatMap((options) => judge(options, [...path, 'sync', index], yaml)),
    ),
  );

const judge = ({ folder, except, stores = {} }: SyncOptions, at: YamlPath, yaml: YamlText): readonly Diagnostic[] => [
  ...except.flatMap((pattern, index) => fullPath(folder, pattern, yaml.valuePlace([...at, 'except', index]))),
  ...(Object.values(stores).includes('rebuilt') ? [notRebuilt(yaml.keyPlace([...at, 'stores']))] : []),
];

const fullPath = (folder: string, path: string, place: Place): readonly Diagnostic[] =>
  `${path}/`.startsWith(`${folder}/`)
    ? [
        warning('config/full-path-in-folder', {
          place,
          message: `${visible(path)} means ${visible(folder + path)} here: the path begins at the top of ${folder}.`,
          remedy:
            path.length > folder.length + 1
              ? `Write ${visible(path.slice(folder.length))} instead.`
              : 'Write a path within the folder, such as /cache.',
        }),
      ]
    : [];

const notRebuilt = (place: Place): Diagnostic =>
  warning('config/stores-without-effect', {
    place,
    message: 'stores: has no effect. A mirrored volume keeps each store whole, and file replication sets none aside.',
    remedy:
      'Remove it. With file replication, delete a damaged index after a failover, so that its program makes a new one.',
  });
