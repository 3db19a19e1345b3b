/** Asks before an apply interrupts a service. A service that stops for good needs `--allow` on the command line. */
import { quote } from '../command/quote.ts';
import { type Diagnostic, fault, note } from '../diagnostic/diagnostic.ts';
import { nearest } from '../diagnostic/nearest.ts';
import { type Consent, type Missing, missingConsent, needless } from '../plan/impact/impact.ts';
import type { Plan } from '../plan/plan.ts';
import { effectText } from '../plan/plan-text.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { printDiagnostics } from './print-diagnostics.ts';

/** @param file as the admin typed it, for the suggested command. When the answer is no, prints why and sets the exit code. */
export const mayApply = async (
  plan: Plan,
  file: string,
  consent: Consent,
  cliContext: CliContext,
): Promise<boolean> => {
  const missing = missingConsent(plan.impact, consent);
  const vain = needless(plan.impact, consent);
  if (vain.length > 0) printDiagnostics([inVain(vain, missing)], cliContext);
  if (missing.needs.length > 0) return refuse(notAllowed(missing, plan, file, consent), cliContext);
  if (missing.interruptions.length === 0) return true;
  if (!cliContext.interactive) return refuse(notConfirmed(missing, plan, file, consent), cliContext);
  if (await askYes(`${interruptionsOf(missing).join('\n')}\nContinue?`, cliContext)) return true;
  cliContext.err('Nothing was changed.\n');
  cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  return false;
};

const refuse = (diagnostic: Diagnostic, cliContext: CliContext): false => {
  printDiagnostics([diagnostic], cliContext);
  cliContext.exit(1);
  return false;
};

const inVain = (words: readonly string[], { needs }: Missing): Diagnostic => {
  const meant = words.flatMap((word) => {
    const near = nearest(
      word,
      needs.map(({ allow }) => allow),
    );
    return near === undefined ? [] : [near];
  });
  return note('apply/allowed-in-vain', {
    message: `Nothing in this plan needs --allow ${words.join(', ')}.`,
    remedy: meant.length === 0 ? 'Omit it, or use a name from the plan.' : `Did you mean ${meant.join(', ')}?`,
  });
};

const interruptionsOf = ({ interruptions }: Missing): readonly string[] =>
  interruptions.map((effect) => `${effect.name} is interrupted: ${effectText(effect)}`);

const notAllowed = (missing: Missing, plan: Plan, file: string, consent: Consent): Diagnostic =>
  fault('apply/not-allowed', {
    message: `Nothing was changed: ${missing.needs.map(({ why }) => why).join('; ')}. This needs your explicit consent.`,
    remedy: `${missing.needs.some(({ allow }) => allow.startsWith('start:')) ? 'Fix the problems above first. ' : ''}To continue anyway, type: ${commandWith(missing, plan, file, consent)}`,
    ...detailOf(missing),
  });

const detailOf = (missing: Missing): { readonly detail?: string } =>
  missing.interruptions.length === 0 ? {} : { detail: interruptionsOf(missing).join('\n') };

const notConfirmed = (missing: Missing, plan: Plan, file: string, consent: Consent): Diagnostic =>
  fault('apply/not-confirmed', {
    message: 'Nothing was changed: services would be interrupted, and there is no terminal to ask for confirmation.',
    remedy: `To continue anyway, type: ${commandWith(missing, plan, file, consent)}`,
    ...detailOf(missing),
  });

/** Returns the same command with the missing options added. */
const commandWith = ({ needs, interruptions }: Missing, plan: Plan, file: string, consent: Consent): string => {
  const vain = needless(plan.impact, consent);
  const given = consent.allowed.filter((word) => !vain.includes(word));
  const allowed = [...new Set([...given, ...needs.map(({ allow }) => allow)])];
  return [
    'relais',
    'apply',
    ...(file === 'relais.yaml' ? [] : [quote(file)]),
    ...((plan.missing ?? []).length === 0 ? [] : ['--allow-missing']),
    ...allowed.flatMap((word) => ['--allow', quote(word)]),
    ...(consent.interruptions === 'yes' || interruptions.length > 0 ? ['--yes'] : []),
  ].join(' ');
};
