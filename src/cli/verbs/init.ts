/** `relais init`: writes a first relais.yaml. */
import { Option } from 'commander';
import type { InitFlags } from '../run-init.ts';
import type { Verb } from '../verb.ts';

export const init: Verb = (program, cliContext) => {
  program
    .command('init')
    .summary('create a relais.yaml')
    .description(
      'Creates a short relais.yaml for what you run. On a terminal it asks for what the file needs and the options do not answer. It logs in to a machine only to take over its web sites.',
    )
    .argument('[compose]', 'a compose.yaml whose containers the cluster runs')
    .option('--cluster <name>', 'name of the cluster')
    .option('--node <name=address>', 'a machine: host name and address; may be repeated', append)
    .option(
      '--arbiter <address>',
      'a third Debian machine that decides which node continues when the two lose their connection',
    )
    .addOption(
      new Option(
        '--fencing <kind>',
        'watchdog: a machine that hangs resets itself (needs an arbiter); add fence devices to the file later',
      ).choices(['none', 'watchdog']),
    )
    .option(
      '--address <address/prefix>',
      'the service address, which moves between the nodes; in different networks, a name to delegate to them, or nodes',
    )
    .option(
      '--site <name=folder|URL>',
      'a web site with the folder of its pages, its compose.yaml, or the URL of a program on the node; may be repeated',
      append,
    )
    .option('--unit <name>', 'systemd unit of that program; the cluster runs it on every node')
    .option('--take-over <node>', 'add the web sites that this node already serves')
    .option(
      '--prefer <node>',
      'node to which the address returns automatically; without it, the address stays where it is',
    )
    .addOption(
      new Option('--failover <profile>', 'how fast a lost node is detected').choices(['fast', 'balanced', 'patient']),
    )
    .option('--notify <address|URL>', 'who gets alerts: a mail address, or a URL of ntfy, Slack, Mattermost or Teams')
    .option('-o, --output <file>', 'file to create; - is standard output', 'relais.yaml')
    .option('--out <file>', 'the same as --output')
    .option('--force', 'overwrite an existing file')
    .addHelpText(
      'after',
      `
Examples:
  relais init
  relais init --node web1=192.0.2.11 --node web2=192.0.2.12 \\
              --address 192.0.2.10/24 --site www.example.org=./site
  relais init … --site app.example.org=http://127.0.0.1:3000 --unit myapp
  relais init … --site read.example.org=./reader/compose.yaml
  relais init ./compose.yaml

To take over what runs already:
  a whole server, with its data       relais twin
  only the sites of a web server      relais init --take-over NODE
  a stack in Docker, after the apply  relais adopt
  a Pacemaker or keepalived cluster   relais import
  one object of Pacemaker             relais apply --adopt ID`,
    )
    .action(async (compose: string | undefined, { out, ...flags }: InitFlags & { readonly out?: string }) => {
      const { runInit } = await import('../run-init.ts');
      await runInit({ ...flags, compose, output: out ?? flags.output }, cliContext);
    });
};

const append = (value: string, before: readonly string[] | undefined): readonly string[] => [...(before ?? []), value];
