/** The input of leave/hand_on.py: the files of the plain server. src/subjects/plain-server.ts explains each kind. */
import * as z from 'zod';

export const textSchema = z.object({ path: z.string(), content: z.string(), mode: z.int() });

export const movedSchema = z.object({ path: z.string(), source: z.string() });

export const linkSchema = z.object({ path: z.string(), target: z.string() });

export const goneSchema = z.object({
  /** It may have `*`. */
  pattern: z.string(),
  /** If present, only links to it are meant. */
  target: z.string().optional(),
});

export const filesSchema = z.object({
  texts: z.array(textSchema),
  copies: z.array(movedSchema),
  folders: z.array(movedSchema),
  links: z.array(linkSchema),
  gone: z.array(goneSchema),
});

export type LeaveFiles = z.output<typeof filesSchema>;
