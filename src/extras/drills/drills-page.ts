/**
 * Makes a page of all drills of a cluster for people who do not know the cluster: what failed, and what visitors noticed. It needs no other file, so it
 * can be sent by mail and printed.
 */

import type { DrillResult, Passage } from '../../work/drill-result.ts';
import { drills } from './drill-list.ts';

/** A result of an earlier version may lack something. */
type Recorded = Partial<DrillResult>;

/** Marks the page, so that only an earlier one is overwritten. */
export const pageMark = '<meta name="generator" content="relais drill report">';

/** @param results the oldest first */
export const drillsPage = (cluster: string, results: readonly Recorded[]): string => {
  const scaleMs = Math.max(1000, ...results.map((result) => gapsOf(result).reduce((sum, ms) => sum + ms, 0)));
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
${pageMark}
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(cluster)}: what visitors notice of failures</title>
<style>${style}</style>
</head>
<body>
<h1>${escapeHtml(cluster)}: what visitors notice of failures</h1>
${summaryOf(results)}
<p><small>Time runs from left to right. Green: the named machine answers visitors. Yellow: nobody answers.</small></p>
${results
  .toReversed()
  .map((result) => drillOf(result, scaleMs))
  .join('\n')}
<footer>Measured by <code>relais drill</code>: another machine requested the page up to 100 times a second.</footer>
</body>
</html>
`;
};

const summaryOf = (results: readonly Recorded[]): string => {
  const whole = results.filter(({ verdict }) => verdict !== 'interrupted');
  const failed = whole.filter(({ verdict }) => verdict !== 'passed').length;
  const days = [...new Set(results.map(({ startedAt = '' }) => startedAt.slice(0, 10)))].toSorted();
  const when = days.length > 1 ? `from ${days[0]} to ${days.at(-1)}` : `on ${days[0]}`;
  const sentences = [
    `${whole.length === 1 ? 'One failure was' : `${whole.length} failures were`} caused on purpose ${when}.`,
    whole.some(isNeverBack)
      ? 'Once or more, the page did not come back until the repair.'
      : `Visitors waited ${seconds(Math.max(0, ...whole.flatMap(gapsOf)))} at most.`,
    ...entriesIn(whole),
    failed === 0
      ? 'All results were within the limits of the cluster.'
      : `${failed} of the drills did not pass: see below.`,
  ];
  return `<p class="summary ${failed === 0 ? 'passed' : 'failed'}">${escapeHtml(sentences.join(' '))}</p>`;
};

const entriesIn = (results: readonly Recorded[]): readonly string[] => {
  const counts = results.flatMap(({ entries }) => entries ?? []);
  if (counts.length === 0) return [];
  const acknowledged = counts.reduce((sum, each) => sum + each.acknowledged, 0);
  const lost = counts.reduce((sum, each) => sum + each.lost.length, 0);
  return [`Of ${acknowledged} entries that the site had confirmed, ${lost === 0 ? 'none was' : `${lost} were`} lost.`];
};

const isNeverBack = ({ takeover }: Recorded): boolean => takeover?.gapEnded === 'never';

const gapsOf = ({ takeover, back }: Recorded): readonly number[] =>
  [takeover, back].flatMap((passage) => passage?.longestGapMs ?? []);

const drillOf = (result: Recorded, scaleMs: number): string => {
  const { drill = '', startedAt = '', verdict = '', node = '', reasons = [], budgetMs = 0, takeover, back } = result;
  const title = drills.find(({ name }) => name === drill)?.title ?? drill;
  const says = [
    takeover === undefined ? 'Nothing was measured.' : `${passageOf(takeover)} Up to ${seconds(budgetMs)} are allowed.`,
    ...(back === undefined ? [] : [`When ${node} was repaired: ${lowerFirst(passageOf(back))}`]),
    ...entriesIn([result]),
  ];
  return `<section class="${escapeHtml(verdict)}">
<h2>${escapeHtml(title)} <small>${escapeHtml(node)}, ${escapeHtml(startedAt.slice(0, 16).replace('T', ' '))} UTC</small> <b>${escapeHtml(verdict)}</b></h2>
${takeover === undefined ? '' : pictureOf(takeover, back, scaleMs)}
${says.map((line) => `<p>${escapeHtml(line)}</p>`).join('\n')}
${verdict === 'passed' ? '' : reasons.map((reason) => `<p class="reason">${escapeHtml(reason)}</p>`).join('\n')}
</section>`;
};

const passageOf = ({ longestGapMs, gapEnded, servedAfter, requests }: Passage): string => {
  if (longestGapMs === undefined || gapEnded === 'never') return 'The page did not come back.';
  const failed = requests.failed === 0 ? '' : `, and ${requests.failed} of ${requests.sent} requests failed`;
  return `No answer for ${seconds(longestGapMs)}${failed}. Then ${servedAfter ?? 'another machine'} answered.`;
};

const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

const seconds = (ms: number): string => `${(ms / 1000).toFixed(ms < 1000 ? 2 : 1)} s`;

/** In percent of the picture: each machine that answers. */
const servedWidth = 14;

interface Part {
  readonly kind: 'served' | 'gap';
  readonly width: number;
  readonly label: string;
}

/** Draws who answered, from left to right, and the gaps between them. All pictures of a page have one scale. */
const pictureOf = (takeover: Passage, back: Passage | undefined, scaleMs: number): string => {
  const served = (by = 'nobody'): Part => ({ kind: 'served', width: servedWidth, label: by });
  const gap = ({ longestGapMs = scaleMs }: Passage): Part => {
    const width = Math.max(0.4, ((100 - 3 * servedWidth) * longestGapMs) / scaleMs);
    return { kind: 'gap', width, label: seconds(longestGapMs) };
  };
  const isOver = takeover.gapEnded === 'never';
  const parts: readonly Part[] = [
    served(takeover.servedBefore),
    gap(takeover),
    ...(isOver ? [] : [served(takeover.servedAfter)]),
    ...(isOver || back === undefined ? [] : [gap(back), served(back.servedAfter)]),
  ];
  let x = 0;
  const drawn = parts.map(({ kind, width, label }, index) => {
    const from = x;
    x += width;
    // The last machine keeps answering.
    const until = index === parts.length - 1 && kind === 'served' ? 100 : x;
    return `<svg x="${from.toFixed(2)}%" width="${(until - from).toFixed(2)}%" height="30"><rect class="${kind}" width="100%" height="30"/>${
      kind === 'served' || width > 6 ? `<text x="6" y="20">${escapeHtml(label)}</text>` : ''
    }</svg>`;
  });
  return `<svg class="picture" width="100%" height="30" aria-hidden="true">${drawn.join('')}</svg>`;
};

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Names of clusters and nodes come from files, and reasons from the nodes. */
const escapeHtml = (text: string): string => String(text).replaceAll(/[&<>"']/g, (sign) => entities[sign] ?? '');

const style = `
:root { color-scheme: light dark; --quiet: light-dark(#5b6270, #a2a9b8); --line: light-dark(#d9dce3, #373c47);
  --good: light-dark(#17713a, #62cf8a); --bad: light-dark(#b3211a, #ff8f86);
  --served: light-dark(#cfe6d7, #234a33); --gap: light-dark(#f4c968, #8a6a26); font: 16px/1.5 system-ui, sans-serif; }
body { max-width: 50rem; margin: 0 auto; padding: 1.5rem 1rem; overflow-wrap: anywhere; }
h1 { margin: 0 0 .5rem; font-size: 1.5rem; line-height: 1.3; }
h2 { margin: 0 0 .4rem; font-size: 1.05rem; }
p { margin: .4rem 0 0; }
section p + p { margin-top: 0; }
small, footer { color: var(--quiet); font-size: .9rem; font-weight: 400; }
.summary { padding-left: .9rem; border-left: .35rem solid var(--good); font-size: 1.1rem; }
.summary.failed { border-color: var(--bad); }
section { margin-top: 1.25rem; padding-top: 1rem; border-top: 1px solid var(--line); break-inside: avoid; }
h2 b { float: right; margin-left: .75rem; color: var(--good); font-size: .9rem; }
.failed h2 b, .reason { color: var(--bad); }
.interrupted h2 b { color: var(--quiet); }
.served { fill: var(--served); }
.gap { fill: var(--gap); }
text { fill: currentColor; font-size: .85rem; }
footer { margin-top: 1.5rem; }
@media print { :root { color-scheme: light; font-size: 11pt; } body { max-width: none; padding: 0; } }
`;
