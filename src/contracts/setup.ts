/** The program `setup`: its settings in /etc/relais/setup.json, and the parts of its answers. */
import * as z from 'zod';

const names = z.array(z.string()).readonly();

export const settingsSchema = z.object({
  /** A regular expression for the files that each machine has for itself. */
  ofMachine: z.string(),
  mayDiffer: names,
  skipped: names,
  /** The input of origin.pl. */
  origin: z.string(),
  /** Its text, for a machine that may lack it. */
  program: z.string().optional(),
});

/** The keys are paths. Two machines have the same mark for the same path, content, mode and owner. */
const marks = z.record(z.string(), z.string()).readonly();

export const machineSchema = z.object({
  debian: z.string(),
  /** The one that starts at boot, by the name of its unit; '' if none does. */
  firewall: z.string(),
});

/** Each list has paths and names of packages. */
export const originSchema = z.object({
  /** No other machine gets these. */
  machine: names,
  /** A new machine gets these, because they do no harm. A node that lacks one is not reported. */
  image: names,
  /** Parts of PHP, a web server or the like that came with the image. They are copied like the admin's. */
  preinstalled: names,
  /** Files in which a program binds to an address of the machine. */
  bound: names,
});

/** Packages and settings. */
export const etcSchema = z.object({
  installed: names,
  /** Packages that were not installed only for another one. */
  chosen: names,
  /** Of those. */
  versions: z.record(z.string(), z.string()).readonly().optional(),
  /** Crontabs, and the files and links in /etc that people have changed or added, or that packages have generated. */
  own: marks,
  /** For those, and for the folders of links that enable something: seconds since 1970. 0 for a file as a package's script has made it. */
  changedAt: z.record(z.string(), z.int()).readonly().optional(),
  /** The marks of the other files in /etc. */
  packaged: names,
  origin: originSchema.optional(),
  /** For files that bind to an address of the machine: their marks without that address. */
  adapted: marks.optional(),
  /** The output of origin.pl; '' in a summary. */
  record: z.string().optional(),
});

export const folderSummarySchema = z.object({
  /**
   * Folders with programs and pages. null: a large one has not been read yet. `default`: it has only the page of a new web server.
   * `too large`: it is not read.
   */
  folders: z.record(z.string(), z.string().nullable()).readonly(),
  /** For the folders in /usr/local: the mark of each name in them. */
  programs: z.record(z.string(), marks).readonly().optional(),
});

export const folderDetailsSchema = z.object({
  /** Only those that are too large. */
  folders: folderSummarySchema.shape.folders,
  /** The content of each other folder. A folder in it has the mark `folder`. */
  files: z.record(z.string(), marks).readonly(),
  /** The folders that have an ACL, with its mark. Those of packages are not in `files`. */
  acls: marks.optional(),
  /** Paths that something else looks after. */
  skipped: names,
});
