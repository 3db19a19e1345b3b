/** Settings of /usr/local/lib/relais/volume-versions. */
import * as z from 'zod';

/** /etc/relais/volume-versions/NAME.json */
export const settingsSchema = z.object({
  keepDays: z.int(),
  /** Fewer days for some folders, by their paths on the volume. */
  keepDaysIn: z.record(z.string(), z.int()).optional(),
  /** As under `except:`. These get no versions. */
  except: z.array(z.string()).readonly(),
});

export type VersionsSettings = z.output<typeof settingsSchema>;
