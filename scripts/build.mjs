// @ts-check
/**
 * Bundles src/ into dist/: chunks named by their content first, the entry last, so that a running relais keeps its own.
 * JavaScript, since Node reads no TypeScript below node_modules, where npm installs relais.
 */
import { mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { build } from 'esbuild';

const root = path.resolve(import.meta.dirname, '..');
/** Another folder than dist/ may be given. */
const dist = path.resolve(root, process.argv[2] ?? 'dist');
const entry = 'relais.js';
const keepOldChunksMs = 3_600_000;

/**
 * Puts the text of a node's program in place of each call of programText: see src/command/program-text.ts.
 * @type {import('esbuild').Plugin}
 */
const programTexts = {
  name: 'program-texts',
  setup: ({ onLoad }) => {
    onLoad({ filter: /[/\\]src[/\\].*\.ts$/ }, async ({ path: file }) => {
      if (file.endsWith('/package-texts.ts')) return { contents: await packageSource(), loader: 'js' };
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

/** The Python package for the nodes, in the place of src/command/package-texts.ts. */
const packageSource = async () => {
  const folder = `${root}/src/node`;
  const names = (await readdir(folder, { recursive: true })).filter((name) => /^relais\/.*\.py$/.test(name)).toSorted();
  const texts = await Promise.all(names.map(async (name) => [name, await readFile(`${folder}/${name}`, 'utf8')]));
  return `const texts = ${JSON.stringify(Object.fromEntries(texts))};\nexport const packageTexts = () => texts;`;
};

const startedAt = new Date();
const { outputFiles } = await build({
  absWorkingDir: root,
  entryPoints: { relais: 'src/main.ts' },
  outdir: dist,
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  minifySyntax: true,
  minifyWhitespace: true,
  keepNames: true,
  chunkNames: 'chunk-[hash]',
  // CommonJS packages ask for Node's own modules by require().
  banner: { js: "import{createRequire as _require}from'node:module';const require=_require(import.meta.url);" },
  plugins: [programTexts],
  logLevel: 'warning',
  write: false,
}).catch(() => process.exit(1)); // What is wrong is printed already.

/** What `relais web` gives to browsers, beside the program: one file of each kind. */
const page = await build({
  absWorkingDir: root,
  entryPoints: ['src/extras/web/page/page.tsx', 'src/extras/web/page/page.css'],
  outdir: dist,
  bundle: true,
  format: 'esm',
  platform: 'browser',
  target: 'es2022',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  minify: true,
  logLevel: 'warning',
  write: false,
}).catch(() => process.exit(1));
outputFiles.unshift(...page.outputFiles);

await mkdir(dist, { recursive: true });
const names = new Set(outputFiles.map((file) => path.basename(file.path)));
for (const file of outputFiles.toSorted((a, b) => Number(a.path.endsWith(entry)) - Number(b.path.endsWith(entry)))) {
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
  if (mtimeMs < Date.now() - keepOldChunksMs) await rm(file, { force: true, recursive: true });
}
