/** Files on the controller, by their absolute paths. */
export interface Disk {
  /** @returns undefined unless it is a file. @throws BadText for one that is large, or no text */
  readonly textOf: (file: string) => string | undefined;
  /** The paths of all files below a folder, relative to it; undefined unless it is a folder. */
  readonly filesIn: (folder: string) => readonly string[] | undefined;
  /** Whether it is a folder that is not empty. */
  readonly hasContent: (folder: string) => boolean;
}
