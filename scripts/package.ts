/**
 * `npm run package`: a .deb with all that relais needs on the admin's machine, Node among it. In build/, for this machine's architecture, next to
 * the tarball for npm and the checksums of both.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Command } from 'commander';
import { version } from '../src/actions/version.ts';
import { completionScripts } from '../src/cli/completion-script.ts';
import { makeProgram } from '../src/cli/make-program.ts';
import { printNewFile } from '../src/config/new-file.ts';
import { printJsonSchema } from '../src/config/schema-at.ts';

const root = path.resolve(import.meta.dirname, '..');
const architecture = { x64: 'amd64', arm64: 'arm64' }[process.arch as string];
if (architecture === undefined) throw new Error(`There is no package for ${process.arch}.`);

const tree = mkdtempSync(path.join(tmpdir(), 'relais-package-'));
try {
  const write = (name: string, content: string | Uint8Array, mode = 0o644): void => {
    const file = path.join(tree, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
    chmodSync(file, mode);
  };
  execFileSync(process.execPath, [path.join(root, 'scripts/build.mjs'), path.join(tree, 'usr/lib/relais')]);
  cpSync(process.execPath, path.join(tree, 'usr/lib/relais/node'));
  write('usr/bin/relais', '#!/bin/sh\nexec /usr/lib/relais/node /usr/lib/relais/relais.js "$@"\n', 0o755);

  const silent = { out: () => {}, err: () => {}, exit: () => {}, colour: false, interactive: false };
  const program = makeProgram({ ...silent, cwd: '/', env: {}, signal: new AbortController().signal });
  write('usr/share/man/man1/relais.1.gz', gzipSync(manualOf(program)));
  write('usr/share/bash-completion/completions/relais', completionScripts.bash);
  write('usr/share/zsh/vendor-completions/_relais', completionScripts.zsh);
  write('usr/share/fish/vendor_completions.d/relais.fish', completionScripts.fish);
  write('usr/share/relais/relais.schema.json', printJsonSchema());
  for (const name of ['README.md', 'README.fr.md', 'CHANGELOG.md', 'docs', 'examples'])
    cpSync(path.join(root, name), path.join(tree, 'usr/share/doc/relais', name), { recursive: true });
  cpSync(path.join(root, 'LICENSE'), path.join(tree, 'usr/share/doc/relais/copyright'));
  // deb-control(5): in KiB.
  const [size = ''] = execFileSync('du', ['-ks', tree], { encoding: 'utf8' }).split('\t');
  write(
    'DEBIAN/control',
    `Package: relais
Version: ${version}
Architecture: ${architecture}
Maintainer: relais <relais@localhost>
Installed-Size: ${size}
Depends: libatomic1, libc6, libstdc++6, openssh-client
Section: admin
Priority: optional
Description: high availability for two Debian machines, from one file
 One address, one web site that stays up when a machine dies: relais sets up
 Corosync and Pacemaker over ssh, says what it will do before it does it, and
 measures what visitors notice.
`,
  );
  const build = path.join(root, 'build');
  mkdirSync(build, { recursive: true });
  const deb = path.join(build, `relais_${version}_${architecture}.deb`);
  execFileSync('dpkg-deb', ['--root-owner-group', '-Zxz', '-z1', '--build', tree, deb], { stdio: 'inherit' });
  execFileSync('npm', ['pack', '--loglevel=error', '--pack-destination', build], { cwd: root });
  const sums = execFileSync('sha256sum', [path.basename(deb), `relais-${version}.tgz`], { cwd: build });
  writeFileSync(path.join(build, 'SHA256SUMS'), sums);
  process.stdout.write(sums);
  console.log(`Install it: apt install ${path.relative(process.cwd(), deb).replace(/^(?!\.)/, './')}`);
} finally {
  rmSync(tree, { recursive: true, force: true });
}

/** man(7): what the help says, verb by verb, and a file to begin with. */
function manualOf(program: Command): string {
  const example = printNewFile({
    cluster: 'cluster-ha',
    nodes: [
      { name: 'web1', address: '192.168.78.133' },
      { name: 'web2', address: '192.168.78.134' },
    ],
    failover: 'balanced',
    address: '192.168.78.139/24',
    sites: [{ name: 'inform.test', root: './site' }],
  });
  const plain = (text: string): string =>
    text
      .replaceAll('\\', '\\e')
      .replaceAll('-', '\\-')
      .replaceAll(/^([.'])/gm, '\\&$1');
  const optionsOf = (command: Command): string => {
    const help = command.createHelp();
    return command.options
      .map((option) => `.TP\n.B ${plain(option.flags)}\n${plain(help.optionDescription(option))}\n`)
      .join('');
  };
  const help = program.createHelp();
  const verbsOf = (parent: Command, before = ''): readonly string[] =>
    help
      .visibleCommands(parent)
      .filter((verb) => verb.name() !== 'help')
      .flatMap((verb) => {
        const name = `${before}${verb.name()}`;
        const title = `.SS ${plain(verb.commands.length > 0 ? name : `${name} ${verb.usage()}`)}\n`;
        const text = verb.description() || verb.summary();
        return [`${title}${plain(text)}\n${optionsOf(verb)}`, ...verbsOf(verb, `${name} `)];
      });
  return `.TH RELAIS 1 "" "relais ${version}"
.SH NAME
relais \\- ${plain(program.description())}
.SH SYNOPSIS
.B relais
.I verb
[options] [file]
.SH FIRST STEPS
You need two machines with Debian 12 or 13 that you can log in to by ssh with a key, as root or with sudo, and a free address in their network.
.B relais init
asks what you run, and writes a relais.yaml;
.B relais check
says what is wrong in it, and whether the machines are ready;
.B relais plan
shows what would be done, and
.B relais apply
does it.
.SH VERBS
${verbsOf(program).join('')}.SH EXAMPLE
.EX
${plain(example)}.EE
.SH EXIT STATUS
0 success, 1 failure, 2 invalid arguments, 130 interrupted.
.SH FILES
.TP
.I relais.yaml
What the cluster keeps up. Its schema: /usr/share/relais/relais.schema.json
.TP
.I /usr/share/doc/relais/README.md
What relais does, by example; examples/ beside it has whole sites.
.SH SEE ALSO
.BR corosync (8),
.BR pacemakerd (8),
.BR crm_mon (8)
`;
}
