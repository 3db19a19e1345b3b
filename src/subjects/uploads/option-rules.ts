/** Finds paths under `except:` and `stores:` that have no effect. These are warnings, because released files may have them. */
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
  ...Object.keys(stores).flatMap((store) => {
    const place = yaml.keyPlace([...at, 'stores', store]);
    return [...fullPath(folder, store, place), ...exceptedStore(except, store, place)];
  }),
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

const exceptedStore = (except: readonly string[], store: string, place: Place): readonly Diagnostic[] => {
  const pattern = except.find((each) => isExcepted(store, each));
  if (pattern === undefined) return [];
  return [
    warning('config/store-excepted', {
      place,
      message: `The answer for ${visible(store)} has no effect: the store is not replicated, because except: has ${pattern}.`,
      remedy: `Remove ${pattern} from except:. If each node is to have its own store, remove the answer instead.`,
    }),
  ];
};

/** Matches as src/node/relais/uploads/settings.py does. A regular expression with many stars could take hours. */
const isExcepted = (path: string, pattern: string): boolean => {
  const parts = `${pattern.startsWith('/') ? '' : '**/'}${pattern}/`.match(/\*\*|./g) ?? [];
  const letters = [...`${path}/`];
  let ends = new Set([0]);
  for (const part of parts) {
    const next = part.startsWith('*') ? ends : new Set<number>();
    for (const [at, letter] of letters.entries()) {
      const fits = part === '**' || part === letter || ('*?'.includes(part) && letter !== '/');
      if (fits && ends.has(at)) next.add(at + 1);
    }
    ends = next;
  }
  return ends.size > 0;
};
