/** The Python package for the nodes, src/node/relais/, and the three ways to run its modules there: installed, sent with a command, or as plain files. */
import { createHash } from 'node:crypto';
import { type Command, command, withStdin, withTimeout } from './command.ts';
import { packageTexts } from './package-texts.ts';

type Texts = Readonly<Record<string, string>>;

export const programsFolder = '/usr/local/lib/relais';

/** It has the versions of the package, and the link `current`. */
export const packageFolder = (programs = programsFolder): string => `${programs}/python`;

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Without the modules that only `relais lab` installs. */
const textsForNodes = (): Texts =>
  Object.fromEntries(Object.entries(packageTexts()).filter(([path]) => !path.startsWith('relais/lab_kernel/')));

let digest: string | undefined;

/** As sha256sum(1) prints it for the lines of sha256sum about all modules. */
export const packageDigest = (): string =>
  (digest ??= sha256(
    Object.entries(textsForNodes())
      .map(([name, text]) => `${sha256(text)}  ${name}\n`)
      .join(''),
  ));

/** Also for machines that are not nodes. @param byName programs that come with it. Each gets a link in the folder */
export const installPackage = (programs = programsFolder, byName: Texts = {}): Command => {
  const texts = textsForNodes();
  const own = Object.fromEntries(Object.entries(byName).map(([name, text]) => [`programs/${name}`, text]));
  const words = ['install', packageFolder(programs), packageDigest()];
  const install = command('python3', '-I', '-c', texts['relais/install.py'] ?? '', ...words);
  return { ...withTimeout(withStdin(install, JSON.stringify({ ...texts, ...own })), 300_000), name: 'install-package' };
};

/** The text of a program that runs `main` of an installed module. @param module below the package: `compose.stack` */
export const entryPoint = (module: string, programs = programsFolder): string => `#!/usr/bin/python3 -BIS
# Made by relais: the source is ${packageFolder(programs)}/current/${pathOf(module)}
import os, sys
sys.path += [os.path.realpath("${packageFolder(programs)}/current"), "/usr/lib/python3/dist-packages"]
from relais.__main__ import start
start("${module}")
`;

const pathOf = (module: string): string => {
  const path = `relais/${module.replaceAll('.', '/')}.py`;
  if (!(path in packageTexts())) throw new Error(`src/node/${path} does not exist.`);
  return path;
};

/** Returns these modules and all that they import, by their paths. */
export const modulesFor = (...modules: readonly string[]): Texts => {
  const [all, found] = [packageTexts(), new Map<string, string>()];
  const add = (module: string): void => {
    const base = module.replaceAll('.', '/');
    const path = [`${base}.py`, `${base}/__init__.py`].find((each) => each in all);
    if (path === undefined || found.has(path)) return;
    const text = all[path] ?? '';
    found.set(path, text);
    add(module.replace(/\.\w+$/, ''));
    for (const [, from = '', names = ''] of text.matchAll(/^ *from (relais[\w.]*) import (\([^)]*|.*)/gm))
      for (const each of [from, ...(names.match(/\w+/g) ?? []).map((name) => `${from}.${name}`)]) add(each);
  };
  for (const module of modules) add(pathOf(module).slice(0, -3).replaceAll('/', '.'));
  return Object.fromEntries([...found].toSorted(([a], [b]) => (a < b ? -1 : 1)));
};

/** Imports from the texts that follow it, each after a line with its path. */
const loader = `import sys
from importlib.machinery import ModuleSpec
count, module = int(sys.argv[1]), sys.argv[2]
texts = dict(each.split("\\n", 1) for each in sys.argv[3 : 3 + count])
del sys.argv[1 : 3 + count]
class Sent:
    def find_spec(name, *_):
        for path in name.replace(".", "/") + ".py", name.replace(".", "/") + "/__init__.py":
            if path in texts:
                return ModuleSpec(name, Sent, origin=path, is_package=path.endswith("__init__.py"))
    def create_module(spec):
        pass
    def exec_module(new):
        new.__file__ = new.__spec__.origin
        exec(compile(texts[new.__file__], new.__file__, "exec"), new.__dict__)
sys.meta_path.insert(0, Sent)
__import__(module, fromlist=["main"]).main()`;

/** Returns the first words of a command that brings its modules along. It installs nothing, and is the controller's version whatever the machine has. */
export const sentProgram = (module: string): readonly string[] => {
  const texts = Object.entries(modulesFor(module)).map(([path, text]) => `${path}\n${text}`);
  return ['python3', '-BI', '-c', loader, String(texts.length), `relais.${module}`, ...texts];
};
