/** Tells a slow login from a dead host. The first attempt has a short limit, and only a host that may be alive gets a second one. */
import { HostError } from './host.ts';
import type { RunnerProcess } from './runner-process.ts';

/** For ssh's greeting from a machine that is known to be on. */
export const patientConnectMs = 30_000;

export const unfinishedLogin = 'The connection was accepted, but the login did not finish.';

/** Whether the machine accepted the connection, and then took too long. Behind a jump host, the banner of a dead machine times out, too. */
export const isSlowLogin = ({ reason, detail, login }: HostError): boolean =>
  reason === 'unreachable' &&
  (detail.includes(unfinishedLogin) ||
    (detail.includes('timed out during banner exchange') && login?.isProxied !== true));

/** Callers allow an ordinary login so long. */
const usualLoginMs = 10_000;

/** With a busy controller, ssh starts and ends late. */
const sshLateMs = 1500;

interface Attempts {
  readonly start: (connectTimeoutMs: number) => RunnerProcess;
  readonly firstMs: number;
  readonly whenSilent?: 'give up' | undefined;
  /** Reads ConnectTimeout of the admin's ssh configuration. It costs a process, so it is called only after a timeout. */
  readonly readConfiguredMs: () => Promise<number | undefined>;
}

/** Only queries are sent before a login has succeeded, so a second attempt repeats no change. @throws HostError like `start` */
export const logInPatiently = ({ start, firstMs, whenSilent, readConfiguredMs }: Attempts): RunnerProcess => {
  const beganMs = performance.now();
  const first = start(firstMs);
  let current = first;
  let state: 'logs in' | 'open' | 'closed' = 'logs in';
  let configuredMs: number | undefined;
  const tryAgain = async (error: unknown): Promise<void> => {
    if (!(error instanceof HostError) || error.reason !== 'unreachable') throw error;
    if (!isSlowLogin(error) && !error.detail.includes('timed out')) throw error;
    if (whenSilent === 'give up' && error.detail.includes('connect to host')) throw error;
    configuredMs = await readConfiguredMs();
    const secondMs =
      configuredMs ?? (isSlowLogin(error) && performance.now() - beganMs < patientConnectMs ? patientConnectMs : 0);
    if (secondMs <= firstMs || state === 'closed') throw error;
    current = start(secondMs);
    await current.ready;
  };
  const ready = first.ready.catch(tryAgain).then(() => {
    state = 'open';
  });
  // Callers that do not wait for `ready` get the error from their commands.
  ready.catch(() => {});
  /** A frozen machine accepts connections, too. So only sshd's greeting, or the admin's setting, makes callers wait longer. */
  const slownessOfLogin = (): number => {
    if (configuredMs !== undefined) return 1 + Math.ceil((firstMs + configuredMs) / usualLoginMs);
    const isGreeted = current === first && performance.now() - beganMs > firstMs + sshLateMs;
    return isGreeted ? patientConnectMs / usualLoginMs : 1;
  };
  return {
    ready,
    get pid() {
      return current.pid;
    },
    runner: {
      get slowness() {
        return state === 'logs in' ? slownessOfLogin() : current.runner.slowness;
      },
      run: async (jobs, options) => {
        const asked = current;
        try {
          return await asked.runner.run(jobs, options);
        } catch (error) {
          if (options.signal?.aborted === true) throw error;
          await ready;
          if (asked === current) throw error;
          return await current.runner.run(jobs, options);
        }
      },
    },
    close: () => {
      state = 'closed';
      return current.close();
    },
  };
};
