/** The state of the cluster as the aligned lines that `relais status` prints. */
import { styleText } from 'node:util';
import type { Diagnostic, Severity } from '../diagnostic/diagnostic.ts';
import { remedyLines } from '../diagnostic/render.ts';
import { textWidth, visible } from '../diagnostic/text-width.ts';
import { gradeText } from '../plan/impact/fencing-grade.ts';
import { providerKind } from '../subjects/provider-kinds.ts';
import { statusParts } from '../subjects/subject-list.ts';
import { sinceText } from '../work/lock/lock-holder.ts';
import type { ClusterStatus, NodeStatus, PageAnswer, ServiceStatus, Verdict } from '../work/status/cluster-status.ts';

type Style = Parameters<typeof styleText>[0];

type Paint = (style: Style, text: string) => string;

const verdictStyles: Readonly<Record<Verdict, Style>> = {
  green: ['bold', 'green'],
  yellow: ['bold', 'yellow'],
  red: ['bold', 'red'],
};

const findingStyles: Readonly<Record<Severity, Style>> = {
  error: ['bold', 'red'],
  warning: ['bold', 'yellow'],
  note: 'cyan',
};

const nobodyIsAlerted = 'Nobody is alerted of a failure: the file has no notify:.';

/** Ends with a line break. */
export const statusText = (status: ClusterStatus, mode: 'colour' | 'plain'): string => {
  const paint: Paint = (style, text) => (mode === 'colour' ? styleText(style, text, { validateStream: false }) : text);
  const verdict = paint(verdictStyles[status.verdict], status.verdict.toUpperCase());
  return [
    `${paint('bold', status.cluster)}  ${verdict}  ${visible(status.headline)}${status.alerts === 'nobody' ? ` ${nobodyIsAlerted}` : ''}`,
    '',
    ...section('running', workRows(status), paint),
    ...section('nodes', nodeRows(status, paint), paint),
    ...section('quorum', [[printQuorum(status)]], paint),
    ...section('arbiter', arbiterRows(status, paint), paint),
    ...section(
      'services',
      status.services.flatMap((service) => serviceRows(service, status.nodes)),
      paint,
    ),
    ...subjectSections(status, paint),
    ...section('resources', resourceRows(status, paint), paint),
    ...section('fencing', fencingRows(status, paint), paint),
    ...findingLines(status.findings, paint),
    '',
  ].join('\n');
};

const subjectSections = (status: ClusterStatus, paint: Paint): string[] => {
  const parts = statusParts.flatMap(({ rows }) => rows ?? []);
  return [...Map.groupBy(parts, ({ label }) => label)].flatMap(([label, same]) =>
    section(
      label,
      same.flatMap(({ of }) => of(status)),
      paint,
    ),
  );
};

const labelWidth = 'resources'.length + 2;

/** Aligns the columns, with the label before the first row. Without rows, returns nothing. */
const section = (label: string, rows: readonly (readonly string[])[], paint: Paint): string[] => {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, i) => Math.max(...rows.map((row) => textWidth(row[i] ?? ''))));
  return rows.map((row, index) => {
    const cells = row.map((cell, i) => (i === row.length - 1 ? cell : pad(cell, widths[i] ?? 0)));
    return `${paint('dim', pad(index === 0 ? label : '', labelWidth))}${cells.join('  ')}`.trimEnd();
  });
};

const pad = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - textWidth(text)));

const workRows = ({ workUnderWay: work }: ClusterStatus): string[][] =>
  work === undefined
    ? []
    : [[`relais ${work.doing}, started by ${work.who} at ${work.from}, for ${sinceText(work.sinceSeconds)}`]];

const nodeRows = ({ nodes, services }: ClusterStatus, paint: Paint): string[][] =>
  nodes.map((node) => {
    const holds = services.filter(({ carriers }) => carriers.includes(node.name)).map(({ name }) => `holds ${name}`);
    const about = [...(node.dc === 'yes' ? ['DC'] : []), ...holds, ...troublesOf(node)];
    return [visible(node.name), node.address ?? '', paintState(node, paint), about.join(', ')];
  });

const troublesOf = ({ ssh, corosync, pacemaker, linksDown, state }: NodeStatus): string[] => {
  if (ssh !== 'reached') return [`ssh: ${ssh}`];
  const daemons = state === 'online' ? [] : [`corosync ${corosync}`, `pacemaker ${pacemaker}`];
  return [...daemons, ...linksDown.map((link) => `${link} down`)];
};

const paintState = ({ state }: NodeStatus, paint: Paint): string => {
  if (state === 'online') return paint('green', state);
  return paint(state === 'offline' || state === 'unclean' || state === 'unknown' ? 'red' : 'yellow', state);
};

const printQuorum = ({ quorum }: ClusterStatus): string => {
  if (quorum === undefined) return 'unknown';
  const { quorate, votes, expected, needed, flags } = quorum;
  const waits = quorate === 'no' && votes >= needed && flags.includes('WaitForAll');
  const words = waits ? 'waits until all nodes have been seen once' : `${needed} needed`;
  const others = flags.filter((flag) => flag !== 'Quorate');
  return `${quorate === 'yes' ? 'yes' : 'NO'}: ${votes} of ${expected} votes, ${words}${flagsOf(others)}`;
};

const arbiterRows = ({ arbiter }: ClusterStatus, paint: Paint): string[][] => {
  if (arbiter === undefined) return [];
  const without = arbiter.nodes.filter(({ state }) => state !== 'votes').map(({ node }) => node);
  const state = without.length === 0 ? 'votes' : paint('yellow', `no vote for ${without.join(', ')}`);
  return [[`${visible(arbiter.host)}  ${state}`]];
};

/** Prints the grade, how to improve it, and when each node's fence devices were last tested. */
const fencingRows = ({ fencing }: ClusterStatus, paint: Paint): string[][] => {
  if (fencing === undefined) return [];
  const tones = { A: 'green', B: 'green', C: 'yellow', D: 'red' } as const;
  const width = Math.max(...fencing.nodes.map(({ node }) => textWidth(visible(node))));
  const nodes = fencing.nodes.flatMap(({ node, devices, provenAt, failedAt }) => {
    const name = pad(visible(node), width);
    if (devices.length === 0)
      return fencing.grade === 'A' ? [[`${name}  ${paint('red', 'no working fence device')}`]] : [];
    const proof =
      failedAt !== undefined
        ? paint('yellow', `test failed on ${visible(failedAt.slice(0, 10))}`)
        : provenAt === undefined
          ? `never tested: relais drill fence ${node}`
          : `tested on ${visible(provenAt.slice(0, 10))}`;
    return [[`${name}  by ${devices.map(visible).join(', ')}  ${proof}`]];
  });
  return [
    [`${paint(tones[fencing.grade], gradeText(fencing))}`],
    ...(fencing.better === undefined ? [] : [[`better: ${fencing.better}`]]),
    ...nodes,
  ];
};

const flagsOf = (flags: readonly string[]): string => (flags.length === 0 ? '' : ` (${flags.join(', ')})`);

const serviceRows = (
  { name, address, carriers, moreAddresses, prefer, routed = [], pages, visitedAt, doors = [] }: ServiceStatus,
  nodes: readonly NodeStatus[],
): string[][] => [
  [name, visitedAt ?? address, printHolder(carriers, prefer)],
  ...(visitedAt === undefined ? moreAddresses : []).map((each) => [
    '',
    each.address,
    printHolder(each.carriers, prefer),
  ]),
  ...doors.map((each) => ['', each.address, `through ${each.node}: ${printPage(pages[0]?.site ?? '', each.answer)}`]),
  ...routed.map((each) => [
    '',
    '',
    `${providerKind(each.provider).title} ${each.holder === undefined ? 'does not answer' : `sends visitors of ${each.address} to ${visible(each.holder)}`}`,
  ]),
  ...[...Map.groupBy(pages, ({ site }) => site)].flatMap(([site, asked]) => [
    ...asked.map((page, index) => [
      '',
      index === 0 ? site : '',
      `${moreAddresses.length === 0 || visitedAt !== undefined ? '' : `${page.address}: `}${page.isClosed ? 'maintenance page (visitors get 503): ' : ''}${printPage(site, page.answer)}`,
    ]),
    ...printCertificates(site, nodes).map((text) => ['', '', text]),
  ]),
];

/** One line for each issuer: nodes usually have certificates of the same issuer. */
const printCertificates = (site: string, nodes: readonly NodeStatus[]): readonly string[] => {
  const shown = nodes.flatMap((node) =>
    node.certificates.filter((each) => each.site === site).map((each) => ({ ...each, node: node.name })),
  );
  return [...Map.groupBy(shown, ({ issuer }) => issuer)].map(([issuer, same]) => {
    const days = same.map(({ daysLeft }) => daysLeft);
    const kind = issuer === site ? 'self-signed certificate' : `certificate issued by ${visible(issuer)}`;
    return `${kind}, ${Math.min(...days)} days left, on ${same.map(({ node }) => node).join(', ')}`;
  });
};

const printHolder = (carriers: readonly string[], prefer: string | undefined): string => {
  const [carrier] = carriers;
  if (carrier === undefined) return 'on no reachable node';
  const home =
    prefer === undefined ? '' : carrier === prefer ? ', the preferred node' : `, not on ${prefer}, which is preferred`;
  return `on ${carriers.join(' AND ')}${carriers.length > 1 ? '' : home}`;
};

const printPage = (site: string, answer: PageAnswer): string => {
  const from = `, asked from ${answer.askedFrom}`;
  if (answer.kind === 'failed') return `no page: ${visible(answer.reason)}${from}`;
  const by = answer.node === undefined ? '' : ` from ${answer.node}`;
  const other =
    answer.servedSite === undefined || answer.servedSite === site ? '' : `, the page of ${visible(answer.servedSite)}`;
  return `HTTP ${answer.status}${by}${other}, ${answer.bytes} bytes in ${Math.round(answer.elapsedMs)} ms${from}`;
};

const resourceRows = ({ resources }: ClusterStatus, paint: Paint): string[][] =>
  resources.map(({ id, agent, within, active, trouble, management, pending, owner }) => {
    const roles = [...new Set(active.map(({ role }) => role))];
    const state = active.length === 0 ? paint('red', 'Stopped') : roles.join('/');
    const odd = [trouble, management === 'unmanaged' ? management : undefined, pending].filter(
      (one) => one !== undefined,
    );
    const on = active.map(({ node }) => node).toSorted();
    return [
      visible(id) + (within === undefined ? '' : ` (${visible(within)})`),
      visible(agent),
      state,
      [
        visible(on.join(', ')),
        ...odd.map((one) => paint('yellow', visible(one))),
        ...(owner === 'unmanaged' ? [paint('dim', 'not in the file')] : []),
      ]
        .filter((one) => one !== '')
        .join('; '),
    ];
  });

const findingLines = (findings: readonly Diagnostic[], paint: Paint): string[] =>
  findings.flatMap(({ severity, message, remedy, detail, place }) => [
    '',
    `${paint(findingStyles[severity], severity)}  ${visible(message)}${place === undefined ? '' : paint('dim', `  ${place.file}:${place.line}`)}`,
    ...(detail === undefined || detail === '' ? [] : [paint('dim', `    ${visible(detail)}`)]),
    ...remedyLines({ remedy }),
  ]);
