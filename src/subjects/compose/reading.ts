/** The state of the reading of a stack, and one of its services. */

import type { Diagnostic, Place } from '../../diagnostic/diagnostic.ts';
import type { ComposeConfig } from './compose-schema.ts';
import { BadLine } from './compose-text.ts';
import type { Disk } from './disk.ts';
import type { Fields } from './fields.ts';
import type { Role } from './images.ts';
import type { Volume } from './mounts.ts';
import type { ComposeFile } from './read-compose.ts';
import type { Account, Container, ImageRead } from './stack.ts';
import { BadText } from './variables.ts';

export interface Reading {
  /** The name of the service in relais.yaml. */
  readonly name: string;
  readonly wishes: ComposeConfig;
  /** `accept:` at the top level of relais.yaml. */
  readonly accepted?: readonly string[] | undefined;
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

/** A stack whose services have got their parts. */
export interface Sorted {
  readonly programs: readonly ServiceRead[];
  readonly replaced: readonly ServiceRead[];
  readonly containers: readonly Container[];
  readonly account: Account | undefined;
  /** `compose:` in relais.yaml. */
  readonly place: Place | undefined;
}

export type Find = (sorted: Sorted, reading: Reading) => readonly Diagnostic[];

/** Turns BadText into a fault of this service. A BadLine is about a part that services share, so it is reported once. */
export const within = <T>({ refuse, compose }: Reading, service: string, read: () => T): readonly T[] => {
  try {
    return [read()];
  } catch (error) {
    if (!(error instanceof BadText)) throw error;
    if (error instanceof BadLine) refuse('bad-value', `${error.message}.`, error.remedy, error.place);
    else
      refuse(
        'bad-value',
        `The service ${service} ${error.message}.`,
        compose.unset.some((each) => each.service === service)
          ? `${error.remedy}\nA $NAME that .env does not have is empty.`
          : error.remedy,
        compose.placeOf('services', service),
      );
    return [];
  }
};
