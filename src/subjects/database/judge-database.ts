/** From what the nodes answered to what `relais status` shows of a database. */
import type { Observed } from '../../work/status/observed.ts';
import type { EngineName } from './database-config.ts';
import type { DatabaseSeen } from './database-fact.ts';
import type { DatabaseStatus } from './database-status.ts';
import { engineNamesOf } from './names.ts';

export interface SeenOnNode extends DatabaseSeen {
  readonly node: string;
}

/** Returns each node that answered for this engine, in the file's order. */
export const databasesOn = ({ answers }: Pick<Observed, 'answers'>, engine: EngineName): readonly SeenOnNode[] =>
  [...answers].flatMap(([node, answer]) => {
    const all = answer.kind === 'reached' ? [answer.database, answer.secondDatabase] : [];
    const seen = all.find((each) => each?.engine === engine);
    return seen === undefined ? [] : { ...seen, node };
  });

/** To complete "web1 did not say …". */
export const databaseQuestions = {
  database: 'whether the database accepts writes',
  secondDatabase: 'whether the second database accepts writes',
};

/** Returns a node that was reached, but gave no answer for this engine. It may well accept writes. */
export const findSilentNode = (
  { config, answers }: Pick<Observed, 'config' | 'answers'>,
  engine: EngineName,
): string | undefined => {
  const question = databaseQuestions[engineNamesOf(config)[0] === engine ? 'database' : 'secondDatabase'];
  return [...answers].find(([, answer]) => answer.kind === 'reached' && answer.unknown?.includes(question))?.[0];
};

export const databaseStatusOf = (observed: Observed, engine: EngineName): DatabaseStatus => {
  const seen = databasesOn(observed, engine);
  const ready = seen.filter(({ state }) => state === 'ready');
  const writesOn = (ready.find(({ serving }) => serving) ?? ready[0])?.node;
  const noAnswerFrom = findSilentNode(observed, engine);
  return {
    engine,
    ...(writesOn === undefined ? {} : { writesOn }),
    ...(noAnswerFrom === undefined ? {} : { noAnswerFrom }),
    nodes: seen.map(({ node, state, since }) => ({
      ...{ node, state },
      ...(since === undefined ? {} : { since: new Date(since * 1000).toISOString() }),
    })),
  };
};
