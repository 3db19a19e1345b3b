/** Small files on the admin's machine that relais.yaml names. They may burn with that machine, so the backups have them. */

export interface Input {
  /** For the manual: `your own certificates`. */
  readonly what: string;
  /** Its position in relais.yaml, which is the same on every admin's machine: `web/cert`. This is a stored format. */
  readonly position: string;
  readonly path: string;
  /** The subject writes its text into `inputsFolder`, with the files that it names. These have its position, a slash, and their path from its folder. */
  readonly namesOthers?: true;
}

/** Has JSON files with the texts of inputs by their positions. */
export const inputsFolder = '/etc/relais/inputs';

/** @param paths by their fields. Those that the file does not have are undefined. */
export const inputsOf = (
  what: string,
  service: string,
  paths: Readonly<Record<string, string | undefined>>,
): readonly Input[] =>
  Object.entries(paths).flatMap(([field, path]) =>
    path === undefined ? [] : [{ what, position: `${service}/${field}`, path }],
  );
