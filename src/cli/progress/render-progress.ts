/** Shows the progress of an action: as a live list on a terminal, as plain lines, or as NDJSON. */
import { styleText } from 'node:util';
import { textWidth, visible } from '../../diagnostic/text-width.ts';
import { isLook, onceItLasts, type Progress, stream } from '../../progress/progress.ts';
import type { CliContext } from '../cli-context.ts';
import { elapsed } from '../phrases.ts';

/** auto: the live list on a terminal, plain lines elsewhere (both on standard error); ndjson goes to standard output. */
export type ProgressMode = 'auto' | 'plain' | 'ndjson';

/**
 * Runs the stream to its end. A failed step takes one line; the caller prints its full diagnostic afterwards.
 * @returns what the stream returns.
 * @throws what the stream throws, after the live list is cleared.
 */
export const renderProgress = async <T>(
  stream: AsyncGenerator<Progress, T, void>,
  cliContext: CliContext,
  mode: ProgressMode,
): Promise<T> => {
  const view = viewFor(cliContext, mode);
  try {
    for (;;) {
      const next = await stream.next();
      if (next.done) return next.value;
      view.show(next.value);
    }
  } finally {
    view.end();
  }
};

const viewFor = (cliContext: CliContext, mode: ProgressMode): ProgressView => {
  if (mode === 'ndjson') return ndjsonProgress(cliContext);
  const { steps } = cliContext;
  const screen = steps === undefined ? cliContext : { ...cliContext, err: steps.show };
  const isShown = (event: Settled): boolean =>
    steps === undefined || event.kind === 'failed' || event.elapsedMs >= slowMs || !(isLook(event) || steps.log.open());
  const view = (mode === 'auto' && screen.columns?.() !== undefined ? terminalProgress : plainProgress)(
    screen,
    isShown,
  );
  if (steps === undefined) return view;
  return {
    show: (event) => {
      if (event.kind === 'started' && !isLook(event)) steps.log.open();
      steps.log.write(`${new Date().toISOString().slice(11, 19)}Z ${logLine(event)}\n`);
      view.show(event);
    },
    end: () => view.end(),
  };
};

const slowMs = 15_000;

type IsShown = (event: Settled) => boolean;

const logLine = (event: Progress): string => {
  const paint = paintFor(false);
  if (event.kind === 'finished' || event.kind === 'failed') return settledLine(event, paint);
  const text = event.kind === 'started' ? `${event.title} …` : event.kind === 'line' ? `  ${event.text}` : event.text;
  return `${hostLabel(event.host, paint)}${visible(text)}`;
};

/** Each object has `format` and `at` (RFC 3339, UTC) before the event's own fields. */
const ndjsonProgress = (cliContext: CliContext): ProgressView => ({
  show: (event) => {
    cliContext.out(`${JSON.stringify({ format: 'relais.progress/1', at: new Date().toISOString(), ...event })}\n`);
  },
  end: () => {},
});

/** When a running step prints that it still runs: soon at first, then rarely, so that a log stays readable; then every minute. */
const firstSignsMs = [2000, 15_000, 30_000];

const minuteMs = 60_000;

const lookMs = 500;

const signsWithin = (ms: number): number => firstSignsMs.filter((at) => at <= ms).length + Math.floor(ms / minuteMs);

/** Longer lines of a tool, such as a download's URL, are cut in a log. */
const plainColumns = 100;

/** Progress for pipes and logs: a line when a step ends, and now and then one for a step that still runs. */
const plainProgress = (cliContext: CliContext, isShown: IsShown): ProgressView => {
  const paint = paintFor(cliContext.colour);
  const steps = runningSteps();
  let looked = performance.now();
  let printed = looked;
  const print = (line: string): void => {
    cliContext.err(`${line}\n`);
    printed = performance.now();
  };
  const timer = setInterval(() => {
    const now = performance.now();
    for (const step of steps.list()) {
      const runsMs = now - step.since;
      const isDue = cliContext.steps
        ? now - printed >= minuteMs
        : signsWithin(runsMs) > signsWithin(looked - step.since);
      if (!isDue) continue;
      const tail = step.lastLine === '' ? '' : `: ${step.lastLine}`;
      const head = `${hostLabel(step.host, paint)}${step.title}`;
      print(fitParts([head, ` … running for ${elapsed(runsMs)}`, tail], plainColumns));
    }
    looked = now;
  }, lookMs);
  timer.unref();

  return {
    show: (event: Progress) => {
      steps.take(event);
      if ((event.kind === 'finished' || event.kind === 'failed') && isShown(event)) print(settledLine(event, paint));
      if (event.kind === 'said') print(`${hostLabel(event.host, paint)}${visible(event.text)}`);
    },
    end: () => clearInterval(timer),
  };
};

const frames = ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'];

const frameMs = 100;

const mostLines = 12;

/** Progress for a terminal: finished steps scroll up, running ones stay below with their time. */
const terminalProgress = (cliContext: CliContext, isShown: IsShown): ProgressView => {
  const paint = paintFor(cliContext.colour);
  const steps = runningSteps();
  let drawn: readonly string[] = [];
  let frame = 0;

  const columns = (): number => cliContext.columns?.() ?? 80;

  const runningLine = (step: RunningStep): string => {
    const time = paint('dim', elapsed(performance.now() - step.since));
    const tail = step.lastLine === '' ? '' : paint('dim', ` ${step.lastLine}`);
    const head = `${paint('cyan', frames[frame % frames.length] ?? '')} ${hostLabel(step.host, paint)}${step.title}`;
    return fitParts([head, ` ${time}`, tail], columns() - 1);
  };

  /** Counts rows by the current width, because a terminal that was made narrower has wrapped the lines. */
  const wipe = (): string => {
    const rows = drawn.reduce((sum, line) => sum + Math.max(1, Math.ceil(textWidth(line) / columns())), 0);
    return rows === 0 ? '' : `\u001B[${rows}A\r\u001B[0J`;
  };

  /** Writes once for each redraw, to avoid flicker. */
  const draw = (above: string): void => {
    const running = steps.list();
    const lines = running.slice(0, mostLines).map(runningLine);
    if (running.length > mostLines) lines.push(paint('dim', `  and ${running.length - mostLines} more`));
    cliContext.err(`${wipe()}${above}${lines.map((line) => `${line}\n`).join('')}`);
    drawn = lines;
  };

  const timer = setInterval(() => {
    frame += 1;
    if (drawn.length > 0) draw('');
  }, frameMs);
  timer.unref();

  return {
    show: (event) => {
      steps.take(event);
      if (event.kind === 'finished' || event.kind === 'failed') {
        const mark =
          event.kind === 'failed'
            ? paint('red', '✗')
            : event.outcome === 'done'
              ? paint('green', '✓')
              : paint('dim', '·');
        draw(isShown(event) ? `${mark} ${settledLine(event, paint)}\n` : '');
      } else if (event.kind === 'said') {
        draw(`${hostLabel(event.host, paint)}${visible(event.text)}\n`);
      } else if (event.kind === 'started') {
        draw('');
      }
    },
    end: () => {
      clearInterval(timer);
      cliContext.err(wipe());
      drawn = [];
    },
  };
};

/** Cuts a long title and the tool's last line, so that the time between them stays visible. */
const fitParts = ([title, time, tail]: readonly [string, string, string], columns: number): string => {
  const roomForTool = Math.min(textWidth(tail), Math.floor(columns / 3));
  return fitWidth(`${fitWidth(title, columns - textWidth(time) - roomForTool)}${time}${tail}`, columns);
};

/** Cuts a line to the available columns. Colour codes take no room, and are closed. */
const fitWidth = (line: string, columns: number): string => {
  if (textWidth(line) <= columns) return line;
  let width = 0;
  let text = '';
  let coloured = false;
  // The only control character here is the ESC of relais's own colours.
  for (const [piece] of line.matchAll(/\p{Cc}\[[\d;]*m|\P{M}\p{M}*/gu)) {
    if (piece.startsWith('\u001B')) {
      coloured = true;
      text += piece;
      continue;
    }
    width += textWidth(piece);
    if (width > columns - 1) break;
    text += piece;
  }
  return `${columns > 0 ? `${text}…` : ''}${coloured ? '\u001B[0m' : ''}`;
};

/** One way to show progress. */
interface ProgressView {
  show(event: Progress): void;
  /** Removes the live list. Called once, after the last event or a failure. */
  end(): void;
}

type Paint = (style: Parameters<typeof styleText>[0], text: string) => string;

const paintFor = (colour: boolean): Paint =>
  colour ? (style, text) => styleText(style, text, { validateStream: false }) : (_style, text) => text;

/** `[lan-slave] `, or nothing. */
const hostLabel = (host: string | undefined, paint: Paint): string =>
  host === undefined ? '' : `${paint('bold', `[${visible(host)}]`)} `;

type Settled = Extract<Progress, { kind: 'finished' | 'failed' }>;

/** `[lan-slave] Packages … done (1.2 s)`. */
const settledLine = (event: Settled, paint: Paint): string => {
  const head = `${hostLabel(event.host, paint)}${visible(event.title)} … `;
  const took = paint('dim', `(${elapsed(event.elapsedMs)})`);
  if (event.kind === 'failed') return `${head}${paint('red', 'failed')} ${took}: ${visible(event.diagnostic.message)}`;
  return `${head}${event.outcome === 'done' ? paint('green', 'done') : paint('dim', event.outcome)} ${took}`;
};

interface RunningStep {
  readonly host?: string;
  readonly title: string;
  /** As performance.now() returned it. */
  readonly since: number;
  /** The last line that its tool printed; '' at first. */
  readonly lastLine: string;
}

/** The running steps, in the order in which they started. */
interface RunningSteps {
  take(event: Progress): void;
  list(): readonly RunningStep[];
}

const runningSteps = (): RunningSteps => {
  const steps = new Map<string, RunningStep>();
  return {
    take: (event) => {
      if (event.kind === 'said') return;
      const key = JSON.stringify([event.host, event.id]);
      if (event.kind === 'started') {
        const host = event.host === undefined ? {} : { host: event.host };
        steps.set(key, { ...host, title: visible(event.title), since: performance.now(), lastLine: '' });
      } else if (event.kind === 'line') {
        const step = steps.get(key);
        if (step !== undefined) steps.set(key, { ...step, lastLine: visible(event.text).trim() });
      } else {
        steps.delete(key);
      }
    },
    list: () => [...steps.values()],
  };
};

/** Shows a title while work runs, if the work takes long enough to notice. */
export const whileLooking = <T>(
  title: string,
  work: () => Promise<T>,
  cliContext: CliContext,
  mode: ProgressMode,
): Promise<T> =>
  renderProgress(
    stream((report) => onceItLasts(title, report, work)),
    cliContext,
    mode,
  );
