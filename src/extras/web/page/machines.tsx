/** Shows the nodes side by side: updates, disks, and the versions of their programs. */
import type { NodeStatus } from '../../../work/status/cluster-status.ts';
import type { Machine } from '../machines.ts';
import { Title } from './knowledge.tsx';

interface Parts {
  readonly machines: readonly Machine[] | undefined;
  readonly nodes: readonly NodeStatus[];
  readonly ageMs: number | undefined;
}

export const Machines = ({ machines = [], nodes, ageMs }: Parts) => {
  const silent = nodes.map(({ name }) => name).filter((name) => !machines.some(({ node }) => node === name));
  return (
    <section>
      <Title ageMs={ageMs}>Machines</Title>
      {ageMs !== undefined && silent.length > 0 && <p class="missing">No answer from {silent.join(', ')}.</p>}
      <div class="machines" hidden={machines.length === 0}>
        <table>
          <thead>
            <tr>
              <td />
              {machines.map(({ node }) => (
                <th key={node} scope="col">
                  {node}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rowsOf(machines).map(({ title, cells }) => (
              <tr key={title}>
                <th scope="row">{title}</th>
                {cells.map(({ text, isBad = false }, at) => (
                  <td key={machines[at]?.node} class={isBad ? 'bad' : ''}>
                    {text}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
};

interface Cell {
  readonly text: string;
  readonly isBad?: boolean;
}

interface Row {
  readonly title: string;
  /** One for each machine. */
  readonly cells: readonly Cell[];
}

const rowsOf = (machines: readonly Machine[]): readonly Row[] => {
  const row = (title: string, cellOf: (machine: Machine) => Cell): Row => ({ title, cells: machines.map(cellOf) });
  const mounts = [...new Set(machines.flatMap(({ disks }) => disks.map(({ mount }) => mount)))];
  const programs = [...new Set(machines.flatMap(({ versions }) => Object.keys(versions)))];
  return [
    row('Updates', updatesOf),
    // The others have a finding when they are full.
    ...mounts
      .filter((mount) => mount !== '/tmp')
      .map((mount) => row(`Disk ${mount}`, (machine) => roomOf(machine, mount))),
    row('System', ({ system }) => ({ text: system.replace('GNU/Linux ', '') })),
    ...programs.map((name) => {
      const all = new Set(machines.map(({ versions }) => versions[name]));
      return row(name, ({ versions }) => {
        const version = versions[name] ?? 'not installed';
        return all.size === 1 ? { text: shortOf(version) } : { text: version, isBad: true };
      });
    }),
  ];
};

/** Without Debian's own numbers: `11.8.3` for `1:11.8.3-0+deb13u1`. */
const shortOf = (version: string): string => version.replace(/^\d+:/, '').replace(/[-+~][^-]*(?:-[^-]*)?$/, '');

const updatesOf = ({ updates }: Machine): Cell => {
  if (updates === undefined) return { text: 'not known; try apt update there' };
  const { count, security } = updates;
  if (count === 0) return { text: 'none' };
  return { text: `${count}${security === 0 ? '' : `, ${security} of them for security`}`, isBad: security > 0 };
};

/** Findings begin at about the same share. */
const scarce = 0.1;

const roomOf = ({ disks }: Machine, mount: string): Cell => {
  const disk = disks.find((each) => each.mount === mount);
  if (disk === undefined) return { text: 'none' };
  const { freeMb, sizeMb } = disk;
  return { text: `${gigabytes(freeMb)} of ${gigabytes(sizeMb)} GB free`, isBad: freeMb < scarce * sizeMb };
};

const gigabytes = (mb: number): string => (mb / 1024).toFixed(mb < 10_240 ? 1 : 0);
