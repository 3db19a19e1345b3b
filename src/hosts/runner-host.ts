/** A Host that uses a runner: the common part of ssh and local hosts. */
import { type Command, type CommandResult, command } from '../command/command.ts';
import { NO_SUCH_FILE, readFile, writeFile } from '../command/file.ts';
import { redact, type Secret } from '../command/secret.ts';
import { type AskOptions, type Host, HostError, type RunOptions, type WriteOptions } from './host.ts';
import { printable, printableLine } from './printable.ts';
import type { Job, JobResult } from './runner.ts';
import type { RunnerProcess } from './runner-process.ts';

const defaultTimeoutMs = 30_000;

const maxOutputBytes = 32 << 20;

/** Small hosts have two cores, and queries to a cluster spend half of their time waiting for its daemons. */
const mostAtOnce = 4;

export class RunnerHost implements Host {
  readonly name: string;
  roundTrips = 0;
  readonly #process: RunnerProcess;
  readonly #patience: number;

  /** @param patience multiplies the time limit of each command */
  constructor(name: string, process: RunnerProcess, patience = 1) {
    this.name = name;
    this.#patience = patience;
    this.#process = process;
  }

  /** Id of the local process with the connection. */
  get pid(): number {
    return this.#process.pid;
  }

  get slowness(): number {
    return this.#process.runner.slowness;
  }

  async run(command: Command, options: RunOptions = {}): Promise<CommandResult> {
    return toAnswer(await this.#one(command, options));
  }

  async ask(commands: readonly Command[], options: AskOptions = {}): Promise<readonly CommandResult[]> {
    if (commands.length === 0) return [];
    if (options.order !== 'side by side') return (await this.#all(commands, options)).map(toAnswer);
    const { commands: sent, resultsFrom } = foldLooks(commands);
    return resultsFrom(this.name, await this.#all(sent, options)).map(toAnswer);
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    const result = await this.#one(readFile(path), {});
    if (result.exitCode !== 0 && result.exitCode !== NO_SUCH_FILE) {
      throw this.#refused(`${path} could not be read`, result);
    }
    return result.exitCode === 0 ? result.stdout : undefined;
  }

  async write(path: string, content: Uint8Array | string | Secret, options: WriteOptions): Promise<void> {
    const result = await this.#one(writeFile(path, content, options), {});
    if (result.exitCode !== 0) {
      throw this.#refused(`${path} could not be written`, result);
    }
  }

  close(): Promise<void> {
    return this.#process.close();
  }

  async #one(command: Command, { input, ...options }: RunOptions): Promise<JobResult> {
    const [result] = await this.#all([command], options, input);
    if (result === undefined) {
      throw new Error('The runner gave no result.');
    }
    return result;
  }

  /** Sends queries together with the login. Commands that may change something wait until the login has succeeded. */
  async #all(
    commands: readonly Command[],
    { signal, onLine, whenLost = 'end', order = 'in order' }: AskOptions,
    input?: AsyncIterable<Uint8Array>,
  ): Promise<readonly JobResult[]> {
    const { runner, ready } = this.#process;
    const counted = ready.then(() => {
      this.roundTrips += 1;
    });
    if (order !== 'side by side') await counted;
    const jobs = commands.map((command) => toJob(command, this.#patience, onLine, input));
    const atOnce = order === 'side by side' ? mostAtOnce : 1;
    const [results] = await Promise.all([runner.run(jobs, { signal, whenLost, maxOutputBytes, atOnce }), counted]);
    return results;
  }

  #refused(what: string, result: JobResult): HostError {
    const why = printableLine(new TextDecoder().decode(result.stderr));
    return new HostError(this.name, 'file-refused', `${what}: ${why === '' ? `exit ${result.exitCode}` : why}`);
  }
}

const toJob = (command: Command, patience: number, onLine: RunOptions['onLine'], input: RunOptions['input']): Job => ({
  argv: command.argv,
  env: command.env ?? {},
  stdin: input ?? stdinBytes(command.stdin),
  timeoutMs: Math.min(Math.round(patience * (command.timeoutMs ?? defaultTimeoutMs)), 2 ** 32 - 1),
  as: command.as,
  onOutput: onLine === undefined ? undefined : lineReader(command, onLine),
});

const stdinBytes = (stdin: Command['stdin']): Uint8Array | undefined => {
  if (stdin === undefined || stdin instanceof Uint8Array) {
    return stdin;
  }
  return new TextEncoder().encode(typeof stdin === 'string' ? stdin : stdin.reveal());
};

const toAnswer = ({ exitCode, stdout, stderr, elapsedMs }: JobResult): CommandResult => ({
  exitCode,
  stdout: decode(stdout),
  stderr: decode(stderr),
  elapsedMs,
});

const decode = (bytes: Uint8Array): string => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);

const longestLine = 500;

/**
 * Splits output into printable lines without the command's own secret. An empty chunk marks the end, and flushes a last line without a
 * newline.
 */
const lineReader = (
  command: Command,
  onLine: (line: string) => void,
): ((from: 'stdout' | 'stderr', bytes: Uint8Array) => void) => {
  const secrets = typeof command.stdin === 'object' && 'reveal' in command.stdin ? [command.stdin] : [];
  const open = { stdout: new TextDecoder(), stderr: new TextDecoder() };
  const rest = { stdout: '', stderr: '' };
  const show = (line: string): void => onLine(printable(redact(line, secrets)).trimEnd().slice(0, longestLine));
  return (from, bytes) => {
    const lines = (rest[from] + open[from].decode(bytes, { stream: true })).split('\n');
    rest[from] = (lines.pop() ?? '').slice(-65_536);
    lines.forEach(show);
    if (bytes.length === 0 && rest[from] !== '') {
      show(rest[from]);
      rest[from] = '';
    }
  };
};

/** Arguments: number of bodies, the bodies; then for each query its body, number of parameters, the parameters. Prints exit code, length (4 bytes each) and answer. */
const fold = `my @bodies = splice @ARGV, 0, shift;
my @looks;
while (@ARGV) {
  my ($which, $count) = splice @ARGV, 0, 2;
  my @words = splice @ARGV, 0, $count;
  my $answer = "";
  our $code = 0;
  {
    local (*STDOUT, @ARGV);
    @ARGV = @words;
    open STDOUT, ">", \\$answer;
    my $look = $looks[$which] ||= eval "sub {$bodies[$which]\\n}";
    eval { $look->(); 1 } or do { $code = 255; print STDERR $@ };
    close STDOUT;
  }
  print pack("NN", $code, length $answer), $answer;
}`;

interface Folded {
  readonly commands: readonly Command[];
  /** Converts the results back to those of the original commands, in their order. @throws HostError `hangs` when the queries did not finish */
  readonly resultsFrom: (host: string, results: readonly JobResult[]) => readonly JobResult[];
}

/** Runs parallel read-only queries in one process, because starting processes costs a host more than the queries themselves. */
export const foldLooks = (commands: readonly Command[]): Folded => {
  const looks = commands.filter(isFoldable);
  if (looks.length === 0) return { commands, resultsFrom: (_host, results) => results };
  return {
    commands: [folded(looks), ...commands.filter((each) => !isFoldable(each))],
    resultsFrom: (host, [first, ...others]) => {
      const answers = unfold(host, looks.length, first);
      let [look, other] = [0, 0];
      return commands.map((each) => {
        const result = isFoldable(each) ? answers[look++] : others[other++];
        if (result === undefined) throw new Error('The runner gave too few results.');
        return result;
      });
    },
  };
};

const isFoldable = ({ look, as, stdin, env, timeoutMs }: Command): boolean =>
  look !== undefined && as === 'root' && stdin === undefined && env === undefined && timeoutMs === undefined;

/** Sends each body once, even for several queries. */
const folded = (looks: readonly Command[]): Command => {
  const bodies = [...new Set(looks.map(({ look = '' }) => look))];
  const words = looks.flatMap(({ look = '', argv }) => {
    // After `perl -e PROGRAM --`.
    const parameters = argv.slice(4);
    return [String(bodies.indexOf(look)), String(parameters.length), ...parameters];
  });
  return command('perl', '-e', fold, '--', String(bodies.length), ...bodies, ...words);
};

const unfold = (host: string, count: number, result: JobResult | undefined): readonly JobResult[] => {
  if (result === undefined || result.exitCode !== 0) {
    throw new HostError(host, 'hangs', new TextDecoder().decode(result?.stderr).trim());
  }
  const { stdout, stderr, elapsedMs } = result;
  const view = new DataView(stdout.buffer, stdout.byteOffset, stdout.byteLength);
  let at = 0;
  return Array.from({ length: count }, () => {
    const length = at + 8 <= stdout.length ? view.getUint32(at + 4) : Number.POSITIVE_INFINITY;
    const from = at + 8;
    if (from + length > stdout.length) throw new HostError(host, 'lost', 'the answer is invalid');
    const exitCode = view.getUint32(at);
    at = from + length;
    return { exitCode, stdout: stdout.subarray(from, at), stderr, elapsedMs };
  });
};
