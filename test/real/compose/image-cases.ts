/** The images of a stack in a real podman, while its registry does not answer. */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../src/hosts/host.ts';
import type { Step } from '../../../src/plan/step.ts';
import { bringImages } from '../../../src/subjects/compose/bring-images.ts';
import { pinnedImage } from '../../../src/subjects/compose/images.ts';
import type { StepContext } from '../../../src/work/steps/step-context.ts';
import type { On } from './watched-host.ts';

const program = readFileSync(new URL('../../../src/subjects/compose/images.sh', import.meta.url), 'utf8');
const reference = '127.0.0.1:5999/wiki:latest';
const makeImage = 'cd "$(mktemp -d)"; pwd >file; tar -c file | podman import -q - "$1"';

export const imageCases = (on: On) =>
  describe('images', () => {
    const run: Host['run'] = async ({ argv }) => {
      const [stdout = '', code, stderr = ''] = (
        await on('"$@" 2>/tmp/errors; echo "==$?=="; cat /tmp/errors', ...argv)
      ).split('==');
      return { exitCode: Number(code), stdout, stderr, elapsedMs: 1 };
    };
    const bring = (pulled: string, name = reference) => {
      const context = {
        hosts: new Map([['web1', { name: 'web1', run }]]),
        config: { services: [], backends: [] },
        onLine: () => {},
      };
      const action = {
        kind: 'images',
        service: 'wiki',
        images: [pinnedImage('wiki', name, pulled)],
        nodes: ['web1'],
      } as const;
      return bringImages({} as Step, action, context as unknown as StepContext);
    };
    const listed = () => on('podman images --all --no-trunc --format "{{.Repository}}:{{.Tag}} {{.ID}}"');
    const [running, ofRemoved] = [pinnedImage('wiki', reference, 'may'), pinnedImage('removed', reference, '')];

    beforeAll(async () => {
      for (const name of [reference, ofRemoved.pin, running.pin]) await on(makeImage, name);
      const definition = JSON.stringify({ containers: [{ name: 'app', ...running }] });
      await on('mkdir -p /etc/relais/stacks; echo "$1" >/etc/relais/stacks/wiki.json', definition);
    });

    it('takes no older image after a failed pull, unless the admin asks for it', async () => {
      const refusal = await bring('june');
      expect(refusal).toMatchObject({ code: 'apply/no-image', detail: expect.stringContaining('refused') });
      expect(await listed()).not.toContain(pinnedImage('wiki', reference, 'june').pin);
      const [, name, typed = ''] = /write image: (\S+) .* type on web1: (.*)/.exec(refusal?.remedy ?? '') ?? [];
      await on(typed);
      expect(await bring('june', name)).toBeUndefined();
    });

    it('takes a newer one that the admin has loaded', async () => {
      await on(makeImage, reference);
      expect(await bring('july')).toBeUndefined();
    });

    it('has removed those of a removed stack, and kept the one that runs', async () => {
      expect(await listed()).not.toContain(ofRemoved.pin);
      expect(await listed()).toContain(running.pin);
    });

    it('loads an image from another node, but not onto a full disk', async () => {
      const load = 'podman save -q "$2" >/tmp/saved; eval "$3"; cat /tmp/saved | sh -c "$1" sh load; echo $?';
      const loadAfter = (change: string) => on('unshare --mount sh -c "$@"', load, 'sh', program, running.pin, change);
      expect(await loadAfter(':')).toMatch(/Loaded image.*\n0$/);
      expect(await loadAfter('mount -t tmpfs -o size=100m full /var/tmp')).toBe('28');
    });

    it('removes the base image that a build has replaced, and keeps what was built on it', async () => {
      const base = '127.0.0.1:5999/base:1';
      const former = await on(makeImage, base);
      await on(makeImage, 'localhost/newer:1');
      // In place of the registry, `nice` gives the name to the newer image.
      const build = `cd "$(mktemp -d)"; mkdir context; echo never >pull; : >target; : >context/page
printf 'FROM ${base}\\nCOPY page /page\\nENV A=b\\n' >Dockerfile
tar -c . | sh -c "$1" sh build localhost/built:1 &&
  tar -c . | sh -c "nice() { podman tag localhost/newer:1 ${base}; \\"\\$@\\"; }; $1" sh build localhost/built:2`;
      await on(build, program);
      expect(await listed()).not.toContain(former);
      await on('test -s "$(podman image mount localhost/built:1)/file"');
    });
  });
