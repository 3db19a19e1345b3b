/** Grades how safe a cluster is when its nodes lose their connection, for readers who do not know quorum and STONITH. */
import type { Draft } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';

export interface FencingGrade {
  readonly grade: 'A' | 'B' | 'C' | 'D';
  /** The consequence, as a clause. */
  readonly means: string;
  /** The cheapest way to a better grade, as an imperative, if it is worth it. */
  readonly better?: string;
}

interface Safeguards {
  /** Nodes that a device can switch off. */
  readonly fenced: 'all' | 'not all';
  /** With `on`, sbd resets a node that has lost the others. */
  readonly watchdog: 'on' | 'off';
  readonly tie: Tie;
  /** `kept`: because of no-quorum-policy, a node without quorum keeps its services running, or starts more. */
  readonly withoutQuorum?: 'stopped' | 'kept';
}

/** `open`: when two nodes lose their connection, both have quorum, and nothing decides between them. */
export type Tie = 'open' | 'broken';

export const gradeOf = ({ fenced, watchdog, tie, withoutQuorum }: Safeguards): FencingGrade => {
  if (fenced === 'all') return grades.A;
  if (tie === 'broken' && withoutQuorum === 'kept') return quorumIgnored;
  return grades[tie === 'open' ? 'D' : watchdog === 'on' ? 'B' : 'C'];
};

const grades: Readonly<Record<FencingGrade['grade'], FencingGrade>> = {
  A: { grade: 'A', means: 'before another node takes over, the power of the lost node is cut' },
  B: { grade: 'B', means: 'before another node takes over, the lost node resets itself' },
  C: {
    grade: 'C',
    means: 'the kernel of a lost node silences the address, but nothing stops its programs',
    better:
      'Add a device under `fencing:` that can switch off each node (its BMC, its hypervisor, a switched socket), or write `fencing: watchdog`.',
  },
  D: {
    grade: 'D',
    means: 'if the nodes lose contact, both have the address, and visitors reach one or the other',
    better: 'Add any third machine as `arbiter:`, for example arbiter: 192.0.2.53.',
  },
};

const quorumIgnored: FencingGrade = {
  ...grades.D,
  better: 'Write no-quorum-policy: stop under properties. A node without quorum then stops its services.',
};

/** Whether something decides between two halves: an arbiter, or a device under corosync: in the file. */
export const tieOf = ({ nodes, arbiter }: Pick<Draft, 'nodes' | 'arbiter'>, { value }: YamlText): Tie => {
  const [device, breaker] = ['device', 'auto_tie_breaker'].map((key) => valueAt(value, ['corosync', 'quorum', key]));
  return nodes.length === 2 && arbiter === undefined && !device && Number(breaker ?? 0) === 0 ? 'open' : 'broken';
};

export const gradeText = ({ grade, means }: Pick<FencingGrade, 'grade' | 'means'>): string =>
  `grade ${grade}: ${means}`;
