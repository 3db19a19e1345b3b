/** `npm run story`: runs the stories of test/stories, or a part of one. */
import { readdirSync } from 'node:fs';
import { ciStory } from './ledger/ledger.ts';
import { runHostFile } from './ledger/run-host-file.ts';
import { endWith, invalid, readOptions } from './read-options.ts';
import { endWithCounts, prepareHosts, runProject } from './run-tests.ts';

const stories = readdirSync('test/stories').flatMap((file) => /^([\w-]+)\.story\.test\.ts$/.exec(file)?.[1] ?? []);

const usage = `npm run story -- [${stories.join('|')}] [--until EVENT] [--keep] [--from EVENT]

Without a name, it runs all stories.

  --until EVENT  ends after this event, such as "power cut"
  --keep         leaves the lab and the admin's folder as they are at the end
  --from EVENT   continues with this event, in the lab that --keep has left
`;

const words = process.argv.slice(2);
const name = words[0]?.startsWith('-') ? undefined : words.shift();
const read = readOptions(
  usage,
  { until: { type: 'string' }, from: { type: 'string' }, keep: { type: 'boolean' } },
  words,
);
if ('ending' in read) endWith(read.ending);
const { until = '', from = '', keep } = read.values;
if (name !== undefined && !stories.includes(name)) endWith(invalid(usage, `There is no story ${name}.`));
if (name === undefined && `${until}${from}` !== '')
  endWith(invalid(usage, '--until and --from need the name of a story.'));

Object.assign(process.env, {
  RELAIS_STORY_UNTIL: until,
  RELAIS_STORY_FROM: from,
  RELAIS_STORY_KEEP: keep ? 'yes' : '',
});
const isReady = (await prepareHosts()) === 'ready';
const files = (name === undefined ? stories : [name]).map((each) => `test/stories/${each}.story.test.ts`);
const run = (file: string) => (file === ciStory ? runProject('stories', [file]) : runHostFile(file));
endWithCounts(isReady ? files.map(run) : []);
