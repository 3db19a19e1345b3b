/** Adds up what the moves of one command have cost visitors. */
import type { WorkContext } from './work-step.ts';

export interface MoveCosts {
  /** For how long no node accepted writes, because the database moved. */
  readonly databasePauseMs?: number;
  /** Uploads that were still running when the old node stopped accepting them. */
  readonly cutUploads?: number;
}

/** The work has to use the returned context. `sum` leaves out what has not happened. */
export const countMoveCosts = (on: WorkContext): { readonly context: WorkContext; readonly sum: () => MoveCosts } => {
  let databasePauseMs: number | undefined;
  let cutUploads = 0;
  return {
    context: {
      ...on,
      onCutUploads: (count) => (cutUploads += count),
      onDatabasePause: (ms) => (databasePauseMs = (databasePauseMs ?? 0) + ms),
    },
    sum: () => ({
      ...(databasePauseMs === undefined ? {} : { databasePauseMs }),
      ...(cutUploads === 0 ? {} : { cutUploads }),
    }),
  };
};
