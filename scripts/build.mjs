// @ts-check
/**
 * Bundles src/ into dist/: files named by their content first, the entry last, so that a running relais keeps its own.
 * JavaScript, since Node reads no TypeScript below node_modules, where npm installs relais.
 */
import { hash } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { build } from 'esbuild';

const root = path.resolve(import.meta.dirname, '..');
/** Another folder than dist/ may be given. */
const dist = path.resolve(root, process.argv[2] ?? 'dist');
const keepOldFilesMs = 3_600_000;

/**
 * Puts the text of a node's program in place of each call of programText: see src/command/program-text.ts.
 * @type {import('esbuild').Plugin}
 */
const programTexts = {
  name: 'program-texts',
  setup: ({ onLoad }) => {
    onLoad({ filter: /[/\\]src[/\\].*\.ts$/ }, async ({ path: file }) => {
      if (file.endsWith('/package-texts.ts')) return { contents: python.source, loader: 'js' };
      if (file.endsWith('/program-text.ts')) return undefined;
      const source = await readFile(file, 'utf8');
      if (!source.includes('programText(')) return undefined;
      const parts = source.split(/\bprogramText\(import\.meta\.url, '(\.\/[^']+)'\)/);
      const contents = await Promise.all(
        parts.map(async (part, at) => {
          if (at % 2 === 0) return part;
          const text = JSON.stringify(await readFile(path.resolve(path.dirname(file), part), 'utf8'));
          return part.endsWith('.sh') ? `_withRunPaths(${text})` : text;
        }),
      );
      contents.push(
        `\nimport { withRunPaths as _withRunPaths } from ${JSON.stringify(`${root}/src/command/run-paths.ts`)};`,
      );
      if (contents.some((part, at) => at % 2 === 0 && part.includes('programText(')))
        throw new Error(`${file} calls programText with other arguments than (import.meta.url, './name').`);
      return { contents: contents.join(''), loader: 'ts' };
    });
  },
};

/** The Python package for the nodes is a third of the program, and most runs need few of its modules. So it has its own file. */
const packPython = async () => {
  const folder = `${root}/src/node`;
  const names = (await readdir(folder, { recursive: true })).filter((name) => /^relais\/.*\.py$/.test(name)).toSorted();
  const texts = await Promise.all(names.map((name) => readFile(`${folder}/${name}`)));
  const contents = Buffer.concat(texts);
  const name = `python-${hash('sha256', contents).slice(0, 8)}.txt`;
  // In the place of src/command/package-texts.ts.
  const source = `import { readFileSync } from 'node:fs';
const bytes = readFileSync(import.meta.dirname + '/${name}');
const texts = {};
let end = 0;
for (const [name, length] of ${JSON.stringify(names.map((each, at) => [each, texts[at]?.length]))}) {
  const start = end;
  let text;
  Object.defineProperty(texts, name, { enumerable: true, get: () => (text ??= bytes.toString('utf8', start, start + length)) });
  end += length;
}
export const packageTexts = () => texts;`;
  return { path: path.join(dist, name), contents, source };
};

const startedAt = new Date();
const python = await packPython();

/** @param {import('esbuild').BuildOptions} options */
const bundle = async (options) => {
  const { outputFiles } = await build({
    absWorkingDir: root,
    outdir: dist,
    entryNames: '[name]-[hash]',
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    minifySyntax: true,
    minifyWhitespace: true,
    logLevel: 'warning',
    ...options,
    write: false,
  }).catch(() => process.exit(1)); // What is wrong is printed already.
  return outputFiles;
};

/** @param {readonly import('esbuild').OutputFile[]} files */
const nameOf = ([file]) => JSON.stringify(path.basename(file?.path ?? ''));

/** A module of its own, because it has a top-level await. */
const libxml2 = await bundle({ entryPoints: { libxml2: 'libxml2-wasm' } });

/** A script with one function, which src/cli/start.ts calls. Modules behind `import()` are still evaluated only when needed. */
const program = await bundle({
  entryPoints: { program: 'src/main.ts' },
  format: 'cjs',
  banner: { js: "(function(require,_meta,_import){'use strict';" },
  footer: { js: '})' },
  define: { 'import.meta': '_meta' },
  supported: { 'dynamic-import': false },
  plugins: [
    {
      name: 'libxml2',
      setup: ({ onLoad }) =>
        onLoad({ filter: /[/\\]xml[/\\]libxml2\.ts$/ }, () => ({
          contents: `export const libxml2 = () => _import(${nameOf(libxml2)});`,
        })),
    },
    programTexts,
  ],
});

const start = await bundle({
  entryPoints: { relais: 'src/cli/start.ts' },
  entryNames: '[name]',
  define: { programName: nameOf(program) },
});

/** What `relais web` gives to browsers, beside the program: one file of each kind. */
const page = await bundle({
  entryPoints: ['src/extras/web/page/page.tsx', 'src/extras/web/page/page.css'],
  entryNames: '[name]',
  platform: 'browser',
  target: 'es2022',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  minify: true,
});

const outputFiles = [...page, python, ...libxml2, ...program, ...start];
await mkdir(dist, { recursive: true });
const names = new Set(outputFiles.map((file) => path.basename(file.path)));
for (const file of outputFiles) {
  const draft = `${file.path}.${process.pid}.tmp`;
  await writeFile(draft, file.contents);
  // Sources saved while we were building are newer than this build.
  await utimes(draft, startedAt, startedAt);
  await rename(draft, file.path);
}

for (const name of await readdir(dist)) {
  if (names.has(name)) continue;
  const file = path.join(dist, name);
  const { mtimeMs } = await stat(file).catch(() => ({ mtimeMs: Number.POSITIVE_INFINITY }));
  if (mtimeMs < Date.now() - keepOldFilesMs) await rm(file, { force: true, recursive: true });
}
