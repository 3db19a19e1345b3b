/** The schema of `mayDiffer:`. */
import * as z from 'zod';
import { textOf } from '../grammar/grammar.ts';
import { described } from './fields.ts';

const pattern = '^((/[\\w.@+*-]+)+|[a-z0-9*][a-z0-9.+*-]+)$';

const entry = textOf({
  code: 'config/bad-may-differ',
  why: (text) => {
    if (text.length > 200 || !new RegExp(pattern).test(text) || /\/\.\.?(\/|$)/.test(text))
      return 'is neither the whole path of a file or folder, nor the name of a package';
    return text.split('*').length > 3 ? 'has more than two asterisks' : undefined;
  },
  pattern,
  remedy: 'Write paths and packages such as: mayDiffer: [/etc/munin, munin-node]. * stands for any characters.',
});

export const mayDifferSchema = described(
  z.array(entry).min(1).max(200),
  'Files, folders and packages that each node has for itself, with * for any characters, and the word firewall. relais status does not compare them, and they are not copied to other nodes.',
  ['/etc/munin', 'munin-node'],
);
