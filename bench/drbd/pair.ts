/** The steps that the short trials share. Each has two new nodes with volume 0. */
import { type Node, waitUntil } from './rig.ts';
import { configure, createVolume, readWrites, type Volume, type Write } from './volume.ts';

/** Prints what it sees, and throws if that contradicts docs/decisions/drbd.md. */
export type Trial = (volume: Volume) => Promise<void>;

export const note = (title: string, value: unknown): void =>
  console.log(`  ${title}: ${String(value).replaceAll('\n', '\n      ')}`);

/** Runs a command that may fail. Notes and returns its output, followed by its exit code. */
export const attempt = async (node: Node, command: string): Promise<string> => {
  const output = await node.run(`set +e; ${command}; echo "exit $?"`);
  note(`node${node.id}, ${command}`, output);
  return output;
};

export const startWriting = async (volume: Volume): Promise<void> => {
  await createVolume(volume);
  await volume.primary.run('in_background write_files 0 0.05');
  await waitForWrites(volume.primary, 5);
};

/** Returns the writes that end from now on, at least so many. */
export const waitForWrites = async (node: Node, count: number): Promise<readonly Write[]> => {
  const { length } = await readWrites(node);
  await waitUntil(`${count} writes have ended`, async () => (await readWrites(node)).length >= length + count);
  return (await readWrites(node)).slice(length);
};

export const stopWriting = async (node: Node): Promise<readonly Write[]> => {
  await node.run('touch /run/stop; until [ -e /run/write_files.ended ]; do sleep 0.2; done');
  return await readWrites(node);
};

export const countHandlerCalls = async (node: Node): Promise<number> => {
  const count = Number(await node.run('wc -l </run/handler-calls'));
  note(`calls of the handler on node${node.id}`, count);
  return count;
};

/** Cuts the power of both nodes, and boots one with a healthy disk. @returns the state of its copy */
export const bootAlone = async (volume: Volume, node: Node): Promise<string> => {
  await volume.primary.cutPower();
  await volume.spare.cutPower();
  await node.boot();
  await node.run(`${configure(volume)}; drbdadm up r0`);
  return await attempt(node, 'state 0');
};

/** Promotes the node, with a handler that agrees. @returns how many acknowledged files it lacks */
export const countLost = async (node: Node, writes: readonly Write[]): Promise<number> => {
  const files = (await node.run('drbdadm primary r0; mount_volume 0; ls /media/0')).split('\n');
  const acknowledged = writes.filter(({ isAcknowledged }) => isAcknowledged);
  const lost = acknowledged.filter(({ file }) => !files.includes(file));
  note(`node${node.id} is promoted, and lacks`, `${lost.length} of ${acknowledged.length} acknowledged files`);
  for (const [state, some] of Map.groupBy(lost, (write) => write.state)) note(`lost, with ${state}`, some.length);
  return lost.length;
};
