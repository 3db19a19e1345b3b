/** The files of the plain server that `relais leave` makes of a node. A subject renders them with the same code as those of the cluster. */

/** `relais` on a node of a cluster, `site` on the plain server. It is also the word in the names of files, units and variables. */
export type Form = 'relais' | 'site';

/** Returns lines that only a cluster needs. */
export const inCluster = (form: Form, ...lines: readonly string[]): readonly string[] =>
  form === 'relais' ? lines : [];

export const plainHead = '# Set up by relais, which has left. Change it as you like.\n';

/** All belong to root. */
export type PlainFile =
  /** `former`: the cluster's file that it replaces. If the admin has changed that one, a copy stays. */
  | {
      readonly kind: 'text';
      readonly path: string;
      readonly content: string;
      readonly mode: number;
      readonly former?: string;
    }
  /** Made of the node's own files. `derive` gets those that exist, joined, and returns undefined if nothing is to be written. */
  | {
      readonly kind: 'derived';
      readonly path: string;
      readonly mode: number;
      readonly from: readonly string[];
      readonly derive: (text: string) => string | undefined;
    }
  /** A key or a password, which does not leave the node. It may be missing. */
  | { readonly kind: 'copy'; readonly path: string; readonly from: string }
  /** It moves while no timer uses it. It may be missing. */
  | { readonly kind: 'folder'; readonly path: string; readonly from: string }
  | { readonly kind: 'link'; readonly path: string; readonly target: string }
  /** Files that no server may read any more. `path` may have `*` and `{A,B}`. With a `target`, only a link to it. */
  | { readonly kind: 'gone'; readonly path: string; readonly target?: string };

export const plainText = (path: string, content: string, mode = 0o644): PlainFile => ({
  kind: 'text',
  path,
  content,
  mode,
});

/** A file of settings that has a counterpart in the cluster. */
export const rendered = (pathIn: (form: Form) => string, content: string): PlainFile => ({
  ...{ kind: 'text', path: pathIn('site'), content, mode: 0o644 },
  former: pathIn('relais'),
});

/** A file of the node under a new name, or in place. After an interrupted run it may be gone, and the new one is there already. */
export const adapted = (path: string, from: string, adapt: (text: string) => string): PlainFile => ({
  ...{ kind: 'derived', path, mode: 0o644, from: [from] },
  derive: (text) => (text === '' ? undefined : adapt(text)),
});
