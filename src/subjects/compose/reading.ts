/** The state of the reading of a stack, and one of its services. */
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { ComposeConfig } from './compose-schema.ts';
import type { Disk } from './disk.ts';
import type { Fields } from './fields.ts';
import type { Role } from './images.ts';
import type { Volume } from './mounts.ts';
import type { ComposeFile } from './read-compose.ts';
import type { ImageRead } from './stack.ts';
import { BadText } from './variables.ts';

export interface Reading {
  /** The name of the service in relais.yaml. */
  readonly name: string;
  readonly wishes: ComposeConfig;
  readonly compose: ComposeFile;
  readonly disk: Disk;
  /** Gets a fault. Default place: `compose:` in relais.yaml. */
  readonly refuse: (code: string, message: string, remedy: string, place?: Place) => void;
}

export interface ServiceRead extends ImageRead {
  readonly name: string;
  readonly fields: Fields;
  /** All names by which the others know it. */
  readonly names: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly volumes: readonly Volume[];
  /** Absent for a program. */
  readonly role: Role | undefined;
}

/** Turns BadText into a fault of this service. */
export const within = <T>({ refuse, compose }: Reading, service: string, read: () => T): readonly T[] => {
  try {
    return [read()];
  } catch (error) {
    if (!(error instanceof BadText)) throw error;
    refuse(
      'bad-value',
      `The service ${service} ${error.message}.`,
      compose.unset.some((each) => each.service === service)
        ? 'Correct it. A $NAME that .env does not have is empty.'
        : 'Correct it.',
      compose.placeOf('services', service),
    );
    return [];
  }
};
