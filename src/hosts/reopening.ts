/** A host that may reboot: opens its connection when it is needed, and again after it was lost. */
import type { Command, CommandResult } from '../command/command.ts';
import type { Secret } from '../command/secret.ts';
import { type AskOptions, type Host, HostError, type RunOptions, type WriteOptions } from './host.ts';

export interface Opening {
  /** Can be used immediately. */
  readonly host: Host;
  /** Rejects when the host can't be opened. */
  readonly ready: Promise<void>;
}

export class ReopeningHost implements Host {
  readonly name: string;
  readonly #open: (signal?: AbortSignal) => Opening;
  #tripsBefore = 0;
  #current: Host | undefined;

  constructor(name: string, open: (signal?: AbortSignal) => Opening) {
    this.name = name;
    this.#open = open;
  }

  get roundTrips(): number {
    return this.#tripsBefore + (this.#current?.roundTrips ?? 0);
  }

  get slowness(): number {
    return this.#current?.slowness ?? 1;
  }

  run(command: Command, options?: RunOptions): Promise<CommandResult> {
    return this.#with(options?.signal, (host) => host.run(command, options));
  }

  ask(commands: readonly Command[], options?: AskOptions): Promise<readonly CommandResult[]> {
    return this.#with(options?.signal, (host) => host.ask(commands, options));
  }

  read(path: string): Promise<Uint8Array | undefined> {
    return this.#with(undefined, (host) => host.read(path));
  }

  write(path: string, content: Uint8Array | string | Secret, options: WriteOptions): Promise<void> {
    return this.#with(undefined, (host) => host.write(path, content, options));
  }

  /** Closes the connection of a machine that is gone. The next call opens a new one. */
  async close(): Promise<void> {
    const host = this.#current;
    this.#current = undefined;
    this.#tripsBefore += host?.roundTrips ?? 0;
    await host?.close();
  }

  async #with<T>(signal: AbortSignal | undefined, runStep: (host: Host) => Promise<T>): Promise<T> {
    const host = this.#current ?? this.#reopen(signal);
    try {
      return await runStep(host);
    } catch (error) {
      if (error instanceof HostError && error.reason === 'lost') await this.#drop(host);
      throw error;
    }
  }

  #reopen(signal: AbortSignal | undefined): Host {
    const { host, ready } = this.#open(signal);
    this.#current = host;
    ready.catch(() => this.#drop(host));
    return host;
  }

  async #drop(host: Host): Promise<void> {
    if (this.#current === host) await this.close().catch(() => {});
  }
}
