/** Shows problems with their remedies, worst first. */
import type { Diagnostic } from '../../../diagnostic/diagnostic.ts';
import type { ClusterStatus } from '../../../work/status/cluster-status.ts';
import { splitCommands } from './split-commands.ts';

/** The worst problem is in the headline. These are the others. A GREEN headline has none of the notes. */
export const OtherFindings = ({ status }: { readonly status: ClusterStatus }) => {
  const others = status.findings.slice(status.verdict === 'green' ? 0 : 1);
  if (others.length === 0) return null;
  return (
    <section aria-label="Other problems">
      {others.map((finding) => (
        <article key={`${finding.code} ${finding.host} ${finding.message}`} class={`finding ${finding.severity}`}>
          <h2>{finding.message}</h2>
          <Remedy of={finding} status={status} />
        </article>
      ))}
    </section>
  );
};

interface RemedyParts {
  readonly of: Diagnostic;
  readonly status: ClusterStatus;
}

export const Remedy = ({ of: { remedy }, status: { nodes, services } }: RemedyParts) => {
  const names = [...nodes, ...services].map(({ name }) => name);
  const steps = remedy.split('\n');
  if (steps.length === 1) return <p class="remedy">{withCommands(remedy, names)}</p>;
  return (
    <ol class="remedy">
      {steps.map((step) => (
        <li key={step}>{withCommands(step, names)}</li>
      ))}
    </ol>
  );
};

/** Marks commands, so that they can be found and copied. */
const withCommands = (text: string, names: readonly string[]) =>
  splitCommands(text, names).map(({ kind, words }) => (kind === 'command' ? <code key={words}>{words}</code> : words));
