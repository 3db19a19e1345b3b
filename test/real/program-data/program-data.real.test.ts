/** A site whose program writes beside its code, on real hosts: nothing of it is lost by applies, a rollback, or a move. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf } from '../admin.ts';

const impossible = await realHostsImpossible();
const [live, files] = ['/srv/relais/blog.test/live', 1000];

/** Stores each entry in a file of its own, and shows all of them. */
const guestbook = `<?php
$folder = __DIR__ . '/uploads/guestbook';
if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    if (!is_dir($folder)) mkdir($folder, 0755, true);
    $file = $folder . '/' . bin2hex(random_bytes(8));
    if (file_put_contents("$file.new", $_POST['entry'] ?? '') === false || !rename("$file.new", "$file.txt")) { http_response_code(500); exit; }
    header('Location: index.php', true, 303);
    exit;
}
foreach (glob("$folder/*.txt") as $file) echo htmlspecialchars(file_get_contents($file)), "\\n";
`;

describe.skipIf(impossible !== undefined)('a site whose program writes into its own folder', () => {
  const { lab } = labForTests({ name: 'program-data', nodes: ['one', 'two'], hosts: 'uploads' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-blog-'));
  const { run, relais, tryOn } = adminOf(lab, () => folder);
  const site = (name: string): string => path.join(folder, 'blog', name);
  const apply = async (page: string): Promise<void> => {
    writeFileSync(site('page.html'), page);
    await relais('apply', '--yes', '--output', 'plain');
  };
  /** What is served, and that nothing of the program's is missing, on both nodes. */
  const expectAll = async (page: string): Promise<void> => {
    for (const host of ['one', 'two']) {
      const look = `cd ${live} && cat page.html && cat code.php && find uploads/pictures -type f | wc -l && cat uploads/pictures/* | md5sum`;
      await vi.waitFor(
        async () => expect(await tryOn(host, look), host).toBe(`${page}\n<?php // updated\n${files}\n${sum}`),
        {
          timeout: 120_000,
          interval: 1000,
        },
      );
    }
  };
  let sum = '';

  beforeAll(() => {
    mkdirSync(path.join(folder, 'blog'));
    writeFileSync(site('index.php'), guestbook);
    writeFileSync(site('code.php'), '<?php // as it came\n');
    const [first, second] = lab().hosts;
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: blog
nodes: { one: ${first?.address}, two: ${second?.address} }
fencing: none
accept: [split-brain, asynchronous-files:web]
backups: none
failover: { token: 1s, budget: 60s }
services:
  web:
    address: ${first?.address.replace(/\d+$/, '100')}/24
    prefer: one
    apache:
      sites:
        blog.test: { root: ./blog, php: yes, user: www-data, writable: yes, drill: / }
`,
    );
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  it('keeps it through two applies, a rollback and five more applies', async () => {
    await apply('first\n');
    await tryOn(
      'one',
      `cd ${live} && runuser -u www-data -- sh -c 'mkdir -p uploads/pictures && for each in $(seq ${files}); do echo "picture $each" >uploads/pictures/$each.jpg; done; echo "<?php // updated" >code.php'`,
    );
    sum = await tryOn('one', `cat ${live}/uploads/pictures/* | md5sum`);
    await expectAll('first');
    await apply('second\n');
    await expectAll('second');
    await relais('apply', '--yes', '--output', 'plain');
    await relais('rollback', '--yes', '--output', 'plain');
    await expectAll('first');
    for (const round of [1, 2, 3, 4, 5]) await apply(`round ${round}\n`);
    await expectAll('round 5');
  });

  it('loses no entry in a planned move, and names one that is lost', async () => {
    const drill = async (): Promise<{ readonly verdict: string; readonly entries: Record<string, unknown> }> =>
      JSON.parse((await run('drill', 'standby', '--yes', '--output', 'json')).stdout);
    expect(await drill()).toMatchObject({ entries: { lost: [] } });
    // The 30th entry of each drill is answered as if it were stored.
    const broken = readFileSync(site('index.php'), 'utf8').replace(
      "    $file = $folder . '/'",
      "    if (preg_match('/^drill-\\d+-30$/', $_POST['entry'])) { header('Location: index.php', true, 303); exit; }\n    $file = $folder . '/'",
    );
    writeFileSync(site('index.php'), broken);
    await relais('apply', '--yes', '--output', 'plain');
    expect(await drill()).toMatchObject({ verdict: 'failed', entries: { lost: [30] } });
  });

  it('brings back what a person deleted', async () => {
    await tryOn('one', `rm -r ${live}/uploads/pictures`);
    await vi.waitFor(async () => expect(await tryOn('two', `ls ${live}/uploads`)).not.toContain('pictures'), {
      timeout: 120_000,
      interval: 1000,
    });
    await relais('files', 'restore', 'blog.test', '--since', '5min', '--yes');
    await expectAll('round 5');
  });
});
