/** Faults of a lab's hosts: without power, with an old or a bare disk, with a cable cut, without cluster traffic, frozen, or with a BMC that fails. */
import { Argument, type Command, Option } from 'commander';
import { type BmcMode, bmcModes, type Lab } from '../../extras/lab/lab.ts';
import type { CliContext } from '../cli-context.ts';
import { meantLab } from '../meant-lab.ts';
import type { Verb } from '../verb.ts';

/** `relais lab power off|on|cycle HOST…`. */
export const labPower: Verb = (group, cliContext) => {
  group
    .command('power')
    .summary('switch the power of hosts off or on')
    .addArgument(
      new Argument('<what>', 'off is a sudden loss of power: what was not synced is lost').choices([
        'off',
        'on',
        'cycle',
      ]),
    )
    .argument('<host...>', "a node's name, or client; several lose their power at the same moment")
    .option('--name <name>', 'name of the lab, if there are several')
    .option('--no-wait', 'do not wait until the hosts accept logins')
    .option('--empty-files', 'leave all new files that were not synced empty, instead of missing or empty')
    .action(
      async (
        what: 'off' | 'on' | 'cycle',
        named: readonly string[],
        { name, wait, emptyFiles }: PowerOptions,
        command: Command,
      ) => {
        if (what === 'on' && emptyFiles) command.error('error: --empty-files needs off or cycle', { exitCode: 2 });
        const { powerOffAll, powerOn, waitForLogin } = await import('../../extras/lab/power.ts');
        const { limitOfPowerCuts } = await import('../../extras/lab/disks/choose-disks.ts');
        const { hostOfLab } = await import('../../extras/lab/log-in.ts');
        const lab = await meantLab(name, cliContext);
        const names = [...new Set(named)];
        const virtual = names.find((host) => hostOfLab(lab, host).vm !== undefined);
        if (emptyFiles && virtual !== undefined)
          command.error(`error: --empty-files is for containers, and ${virtual} is a virtual machine`, { exitCode: 2 });
        const limit = limitOfPowerCuts(names.map((host) => hostOfLab(lab, host)));
        const beganAt = performance.now();
        if (what !== 'on') {
          await powerOffAll(lab, names, emptyFiles ? 'data' : 'unsynced');
          for (const host of names) cliContext.err(`${host} has no power.\n`);
          if (limit !== undefined) cliContext.err(`${limit}\n`);
        }
        if (what === 'off') return;
        await Promise.all(names.map((host) => powerOn(lab, host)));
        if (!wait) return;
        for (const host of names) {
          if (await isCutOff(lab, host, cliContext)) continue;
          await waitForLogin(lab, host, 60_000, cliContext.signal);
          const { elapsed } = await import('../phrases.ts');
          cliContext.err(`${host} is up and accepts logins (${elapsed(performance.now() - beganAt)}).\n`);
        }
      },
    );
};

interface PowerOptions {
  readonly name?: string;
  readonly wait: boolean;
  readonly emptyFiles?: true;
}

/** Whether the cable of a host that boots is cut. Prints that, too. */
const isCutOff = async (lab: Lab, host: string, cliContext: CliContext): Promise<boolean> => {
  const { labStatus } = await import('../../extras/lab/lab-status.ts');
  if (!(await labStatus(lab)).hosts.some((one) => one.name === host && one.cutLinks.includes(0))) return false;
  cliContext.err(
    `${host} boots, but accepts no login while its cable is cut. Reconnect it: relais lab cable heal ${host}\n`,
  );
  return true;
};

/** `relais lab snapshot HOST`. */
export const labSnapshot: Verb = (group, cliContext) => {
  group
    .command('snapshot')
    .summary("save a host's disk, in place of its earlier snapshot")
    .argument('<host>', "a node's name, or client")
    .option('--name <name>', 'name of the lab, if there are several')
    .action(async (host: string, { name }: { readonly name?: string }) => {
      const { snapshotHost } = await import('../../extras/lab/snapshot.ts');
      const { elapsed } = await import('../phrases.ts');
      const frozenMs = await snapshotHost(await meantLab(name, cliContext), host, cliContext.signal);
      if (frozenMs > 0)
        cliContext.err(
          `${host} was frozen for ${elapsed(frozenMs)}, because it writes all the time. Other nodes may have taken it for lost.\n`,
        );
      cliContext.err(`Saved the disk of ${host}. Go back to it: relais lab revert ${host}\n`);
    });
};

/** `relais lab revert|reinstall HOST`. */
export const labReplaceDisk: Verb = (group, cliContext) => {
  for (const what of ['revert', 'reinstall'] as const) {
    const verb = group
      .command(what)
      .summary(
        what === 'revert'
          ? "cut a host's power, and boot it from its snapshot"
          : 'replace a host by a bare machine with the same name and addresses',
      )
      .argument('<host>', "a node's name, or client")
      .option('--name <name>', 'name of the lab, if there are several')
      .action(async (host: string, { name, debian }: { readonly name?: string; readonly debian?: '12' | '13' }) => {
        const { reinstallHost, revertHost } = await import('../../extras/lab/snapshot.ts');
        const lab = await meantLab(name, cliContext);
        await (what === 'revert'
          ? revertHost(lab, host, cliContext.signal)
          : reinstallHost(lab, host, cliContext.signal, debian));
        cliContext.err(what === 'revert' ? `${host} has the disk of its snapshot.\n` : `${host} is a bare machine.\n`);
        await isCutOff(lab, host, cliContext);
      });
    if (what === 'reinstall')
      verb.addOption(new Option('--debian <release>', 'its release; default: that of lab up').choices(['12', '13']));
  }
};

/** `relais lab bmc [HOST] [MODE]`: simulates the BMCs that fence agents use to switch hosts off. */
export const labBmc: Verb = (group, cliContext) => {
  group
    .command('bmc')
    .summary('give the nodes a BMC (IPMI), list the BMCs, or let one fail')
    .description(
      'Gives every node a BMC that speaks IPMI, with the address and login that `fencing:` in the file names, else at ' +
        "this machine's own address. A mode makes the BMC of HOST fail: hang never answers; lie reports the host as off without switching it off; " +
        'deaf accepts every command and does nothing; wrong-password rejects the login; ok works again.',
    )
    .argument('[host]', "a node's name")
    .addArgument(new Argument('[mode]', 'how the BMC behaves from now on').choices(bmcModes))
    .option('--name <name>', 'name of the lab, if there are several')
    .action(async (host: string | undefined, mode: BmcMode | undefined, { name }: { readonly name?: string }) => {
      const { bmcText } = await import('../lab-status-text.ts');
      const { bmcMode, ensureBmcs, setBmcMode } = await import('../../extras/lab/bmc.ts');
      const lab = await ensureBmcs(await meantLab(name, cliContext), []);
      if (host !== undefined && mode !== undefined) await setBmcMode(lab, host, mode);
      for (const bmc of lab.bmcs ?? []) {
        if (host === undefined || host === bmc.host) cliContext.out(bmcText(bmc, await bmcMode(lab.name, bmc.host)));
      }
    });
};

/** `relais lab cable cut|heal HOST [LINK]`. */
export const labCable: Verb = (group, cliContext) => {
  group
    .command('cable')
    .summary("disconnect or reconnect a host's network cable")
    .addArgument(new Argument('<what>').choices(['cut', 'heal']))
    .argument('<host>', "a node's name, or client")
    .argument('[link]', 'number of one link, from 0; default: all links')
    .option('--to <host>', 'in a lab with several places: only its link to this host')
    .option('--name <name>', 'name of the lab, if there are several')
    .action(async (what: 'cut' | 'heal', host: string, link: string | undefined, { name, to }: CableOptions) => {
      const { cutCable, healCable } = await import('../../extras/lab/cut-cable.ts');
      const lab = await meantLab(name, cliContext);
      if (to !== undefined) return await changeLinkTo(lab, what, [host, to], cliContext);
      const number = link === undefined ? undefined : Number(link);
      const of = link === undefined ? `every cable of ${host}` : `the cable of ${host}'s link ${link}`;
      if (what === 'cut') {
        await cutCable(lab, host, number);
        cliContext.err(`Cut: ${of}. Reconnect: relais lab cable heal ${host}${link === undefined ? '' : ` ${link}`}\n`);
      } else {
        await healCable(lab, host, number);
        cliContext.err(`Reconnected: ${of}.\n`);
      }
    });
};

interface CableOptions {
  readonly name?: string;
  readonly to?: string;
}

const changeLinkTo = async (
  lab: Lab,
  what: 'cut' | 'heal',
  [host, to]: readonly [string, string],
  { err }: CliContext,
): Promise<void> => {
  const { changeLink } = await import('../../extras/lab/sites/routes.ts');
  const { hostOfLab } = await import('../../extras/lab/log-in.ts');
  await changeLink(lab, what, hostOfLab(lab, host), hostOfLab(lab, to));
  const of = `the link between ${host} and ${to}`;
  err(what === 'cut' ? `Cut: ${of}. Reconnect: relais lab cable heal ${host} --to ${to}\n` : `Reconnected: ${of}.\n`);
};

/** `relais lab isolate|heal HOST`: blocks only cluster traffic. */
export const labIsolate: Verb = (group, cliContext) => {
  for (const what of ['isolate', 'heal'] as const) {
    group
      .command(what)
      .summary(what === 'isolate' ? 'block only the cluster traffic of a host (UDP 5404-5412)' : 'end an isolation')
      .argument('<host>', "a node's name")
      .option('--name <name>', 'name of the lab, if there are several')
      .action(async (host: string, { name }: { readonly name?: string }) => {
        const { heal, isolate } = await import('../../extras/lab/cut-cable.ts');
        const lab = await meantLab(name, cliContext);
        await (what === 'isolate' ? isolate : heal)(lab, host);
        cliContext.err(
          what === 'isolate'
            ? `${host} receives no cluster traffic. End this: relais lab heal ${host}\n`
            : `${host} receives cluster traffic again.\n`,
        );
      });
  }
};

/** `relais lab freeze|thaw HOST`. */
export const labFreeze: Verb = (group, cliContext) => {
  for (const what of ['freeze', 'thaw'] as const) {
    group
      .command(what)
      .summary(what === 'freeze' ? 'freeze all programs of a host; its kernel still answers ARP' : 'end a freeze')
      .argument('<host>', "a node's name")
      .option('--name <name>', 'name of the lab, if there are several')
      .action(async (host: string, { name }: { readonly name?: string }) => {
        const { freeze, thaw } = await import('../../extras/lab/power.ts');
        const lab = await meantLab(name, cliContext);
        await (what === 'freeze' ? freeze : thaw)(lab, host);
        cliContext.err(
          what === 'freeze' ? `${host} is frozen. End this: relais lab thaw ${host}\n` : `${host} runs again.\n`,
        );
      });
  }
};
