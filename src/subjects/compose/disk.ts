/** Files on the controller, by their absolute paths. */
export interface Disk {
  /**
   * @param or what may be there instead of a text: see formats/bytes-as-text.ts
   * @returns undefined unless it is a file. @throws BadText for one that is large, or no text
   */
  readonly textOf: (file: string, or?: 'bytes') => string | undefined;
  /** The paths of all files below a folder, relative to it; undefined unless it is a folder. */
  readonly filesIn: (folder: string) => readonly string[] | undefined;
  /** Whether it is a folder that is not empty. */
  readonly hasContent: (folder: string) => boolean;
  /** Reads a whole folder for `build:`. Absent for commands that need no images. @throws BadText */
  readonly buildFolder?: (folder: string, ignored: string) => BuildFolder;
}

/** A folder without the files that its .dockerignore names. */
export interface BuildFolder {
  /** It covers names, contents and links. Times do not count, so each checkout has the same one. */
  readonly digest: string;
  /** A tar archive with the folder as `context/`, and these texts next to it. */
  readonly archive: (texts: Readonly<Record<string, string>>) => AsyncIterable<Uint8Array>;
}
