/** Interface to a container engine: hosts with a disk, power and a label. The lab makes its networks itself (networks.ts). */
import type { CommandResult } from '../../command/command.ts';
import type { EngineKind } from './lab.ts';
import type { ToolOptions } from './tool.ts';

export interface HostCreation {
  readonly container: string;
  readonly lab: string;
  readonly host: string;
  readonly image: string;
  /** A folder that the host gets as its /, instead of the image. Only with podman. */
  readonly root?: string;
  /** Folders of this machine, mounted in the host. */
  readonly mounts: readonly { readonly from: string; readonly to: string }[];
  /** Devices of this machine that the host may use. */
  readonly devices?: readonly string[];
  /** The command that runs once the host has its cables. Default: /sbin/init. */
  readonly init?: readonly string[];
}

export interface EngineHost {
  readonly container: string;
  readonly lab: string;
  readonly host: string;
  /** `new`: created but never powered on. */
  readonly state: 'new' | 'running' | 'frozen' | 'off';
}

export interface LabEngine {
  readonly kind: EngineKind;
  /** Name and version, such as podman 4.3.1. */
  version(): Promise<string>;

  imageExists(tag: string): Promise<boolean>;
  /** Makes an image from a tar archive with a root file system. */
  importImage(tarFile: string, tag: string, options?: ToolOptions): Promise<void>;
  /** Pulls an image from a registry. Returns false when that fails, for any reason. */
  pullImage(reference: string, options?: ToolOptions): Promise<boolean>;
  /** Runs a script in the image `from`, and saves the result as `tag`. */
  commitImage(from: string, script: string, tag: string, options?: ToolOptions): Promise<void>;
  /** Tags of all images of labs. */
  listImages(): Promise<readonly string[]>;
  removeImage(tag: string): Promise<void>;

  /** Creates the host, powered off and without a network. */
  createHost(creation: HostCreation): Promise<void>;
  /** Unpacks a tar archive at the root of a host that was created from an image; it may be off. */
  unpack(container: string, tar: Uint8Array): Promise<void>;
  /**
   * Powers it on, and returns the pid of its first process, or undefined if that was killed at once. The host boots when it gets its first
   * network interface.
   * @param mountRoot called before the start, when no process of the host is left
   */
  startHost(container: string, mountRoot?: () => Promise<void>): Promise<number | undefined>;
  /** Kills all its processes at once. No error if it is already off. */
  killHost(container: string): Promise<void>;
  freezeHost(container: string): Promise<void>;
  /** No effect if it is not frozen, because it may have lost its power during that time. */
  thawHost(container: string): Promise<void>;
  /** Removes it with its disk, in any state. No error if it does not exist. */
  removeHost(container: string): Promise<void>;
  /** All hosts of all labs. */
  listHosts(): Promise<readonly EngineHost[]>;
  /** Pid of its first process on this machine; undefined while it is off. */
  pidOf(container: string): Promise<number | undefined>;
  /** Returns the command line that runs a command in the host as root, with the terminal or streams of this process. */
  execWords(container: string, argv: readonly string[], streams: 'terminal' | 'pipes'): readonly string[];
  /** Runs a command in the host as root, without a network. */
  exec(container: string, argv: readonly string[], options?: ToolOptions): Promise<CommandResult>;
}
