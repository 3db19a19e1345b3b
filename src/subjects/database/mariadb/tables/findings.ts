/** Findings about rows that may be on one node only: see ../node/unsafe-tables.pl and compare.pl. */
import * as z from 'zod';
import { type Diagnostic, fault, type Place, warning } from '../../../../diagnostic/diagnostic.ts';
import { visible } from '../../../../diagnostic/text-width.ts';
import type { SeenOnNode } from '../../judge-database.ts';
import { list } from '../checks/names.ts';

/** The first two are texts with some names and their engines. */
const reportSchema = z.object({
  unsafeTables: z.string().optional(),
  memoryTables: z.string().optional(),
  differingTables: z.array(z.string()).optional(),
});

export const convertRemedy =
  'While all nodes run, they convert such tables within seconds. If one stays, see why: relais tables convert';

/** @param program the nodes' program for MariaDB */
export const tableFindings = (seen: readonly SeenOnNode[], place: Place, program: string): readonly Diagnostic[] => {
  const reports = seen.map((one) => reportSchema.safeParse(one).data ?? {});
  const [unsafe] = reports.flatMap(({ unsafeTables }) => unsafeTables ?? []);
  const [inMemory] = reports.flatMap(({ memoryTables }) => memoryTables ?? []);
  const differing = [...new Set(reports.flatMap(({ differingTables = [] }) => differingTables))];
  // A finding's host can't take over. Without a node that would, it has none.
  const successors = seen.filter((one) => seen.some((other) => other !== one && other.serving)).map(({ node }) => node);
  const notReplicated = (host: string | undefined): Diagnostic =>
    warning('status/database-tables', {
      ...{ host, place },
      message: `${host === undefined ? 'The nodes' : `${host} and the serving node`} may have different rows, because only InnoDB is replicated safely: ${visible(unsafe ?? '')}.`,
      remedy: convertRemedy,
    });
  return [
    ...(differing.length === 0 ? [] : [{ ...tablesDiffer(differing, program), place }]),
    ...(unsafe === undefined ? [] : (successors.length > 0 ? successors : [undefined]).map(notReplicated)),
    ...(inMemory === undefined
      ? []
      : [
          warning('status/database-memory-tables', {
            place,
            message: `The rows of these tables stay on one node: ${visible(inMemory)}.`,
            remedy: `${convertRemedy}\nIf a table is only a cache, mark it: ALTER TABLE … COMMENT 'relais: local'`,
          }),
        ]),
  ];
};

export const tablesDiffer = (names: readonly string[], program: string): Diagnostic =>
  fault('status/database-differs', {
    message: `The nodes have different rows in ${list(names)}.`,
    remedy: `Let the node with the right rows serve. Type on the other one, whose data are then set aside: ${program} copy-again\nAfterwards: relais tables compare`,
  });
