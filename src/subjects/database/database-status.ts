/** The database in `relais status`, also while it is healthy: the key `database` of its JSON, and its rows. */
export interface DatabaseStatus {
  readonly engine: string;
  /** The node that visitors' entries go to; absent when no node accepts writes. */
  readonly writesOn?: string;
  /** A node that was reached, but gave no answer about the database. It may accept writes. */
  readonly noAnswerFrom?: string;
  /** Each node that answered, in the file's order. */
  readonly nodes: readonly {
    readonly node: string;
    /** `ready`: it has all data. All other words are the engine's: `copying`, `waiting`, `full`, … */
    readonly state: string;
    /** ISO 8601. */
    readonly since?: string;
  }[];
}

interface Shown {
  readonly database?: DatabaseStatus | undefined;
  readonly secondDatabase?: DatabaseStatus | undefined;
}

/** Those of a status. */
export const databasesIn = ({ database, secondDatabase }: Shown): readonly DatabaseStatus[] =>
  [database, secondDatabase].filter((each) => each !== undefined);

/** With one of these findings, a node that has all that was replicated can still have other rows. */
const ofOtherRows: Readonly<Record<string, string>> = {
  'status/database-differs': 'mariadb',
  'status/database-tables': 'mariadb',
  'status/database-memory-tables': 'mariadb',
  'status/database-unlogged-tables': 'postgresql',
};

/** Code of a finding: no node is lost, but the database waits for `relais recover`. */
export const wentBack = 'status/database-went-back';

/** A row is a list of cells. */
export const databaseRows = (
  status: Shown & { readonly findings: readonly { readonly code: string }[] },
): readonly (readonly string[])[] =>
  databasesIn(status).flatMap((each) =>
    rowsOf(
      each,
      status.findings.some(({ code }) => ofOtherRows[code] === each.engine) ? ', except in some tables' : '',
    ),
  );

const rowsOf = (
  { engine, writesOn, noAnswerFrom, nodes }: DatabaseStatus,
  exception: string,
): readonly (readonly string[])[] => {
  // Without an answer nobody knows: visitors may be well served.
  if (nodes.length === 0) return [[engine, 'not known: no node answered']];
  const others = nodes.filter(({ node }) => node !== writesOn);
  const ready = others.filter(({ state }) => state === 'ready').map(({ node }) => node);
  // A standby follows a node that accepts writes, and did not answer in time. One that is closed lets relais not see whether it does.
  const none =
    noAnswerFrom !== undefined || nodes.some(({ state }) => state === 'standby' || state === 'closed')
      ? 'not known which node accepts writes'
      : 'no node accepts writes';
  return [
    [engine, writesOn === undefined ? none : `accepts writes on ${writesOn}`],
    ...(ready.length === 0 ? [] : [['', `the same data on ${ready.join(', ')}${exception}`]]),
    ...others.filter(({ state }) => state !== 'ready').map(({ node, state }) => ['', `${state} on ${node}`]),
  ];
};
