/** Compares the runs that jobs wrote down themselves with the times at which they were due. relais's record has no part in it. */

/** A job that is due every minute. */
export interface MinutelyJob {
  readonly name: string;
  /** Its second of each minute. */
  readonly second: number;
}

/** Times are seconds since 1970. */
export interface Run {
  readonly job: string;
  /** When systemd began to start its unit. It decides for which minute the run is. */
  readonly wokenAt: number;
  /** When its command ran. */
  readonly ranAt: number;
  readonly node: string;
}

export interface Due {
  readonly job: string;
  readonly at: number;
}

interface Count {
  readonly due: number;
  /** Second runs for the same minute. */
  readonly twice: readonly Run[];
  /** Times after which the job did not run within a minute. */
  readonly leftOut: readonly Due[];
  /** The longest delay of all other runs. */
  readonly latestS: number;
}

/** Counts the times from `from` until before `until`. */
export const countRuns = (jobs: readonly MinutelyJob[], runs: readonly Run[], from: number, until: number): Count => {
  const times = jobs.flatMap(({ name, second }) => {
    const first = Math.ceil((from - second) / 60) * 60 + second;
    return Array.from({ length: Math.ceil((until - first) / 60) }, (_, minute) => {
      const at = first + 60 * minute;
      const own = runs.filter(({ job }) => job === name).toSorted((a, b) => a.ranAt - b.ranAt);
      const next = own.find(({ ranAt }) => ranAt >= at);
      return {
        due: { job: name, at },
        again: own.filter(({ wokenAt }) => wokenAt >= at && wokenAt < at + 60).slice(1),
        lateS: (next?.ranAt ?? Number.POSITIVE_INFINITY) - at,
      };
    });
  });
  return {
    due: times.length,
    twice: times.flatMap(({ again }) => again),
    leftOut: times.filter(({ lateS }) => lateS >= 60).map(({ due }) => due),
    latestS: Math.max(...times.map(({ lateS }) => lateS).filter((lateS) => lateS < 60)),
  };
};
