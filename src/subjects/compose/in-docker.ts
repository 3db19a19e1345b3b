/** `replaces:` of a stack: Docker keeps serving after the apply, until `relais adopt`. The marks are those of src/node/relais/compose/docker/adopt.py. */
import { script } from '../../command/command.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { DockerSeen, StackElement } from './stack.ts';

const marks = '/var/lib/relais-stacks';

/** sh: prints a line for `readDockerSeen`. $1 is the stack, $2 the project. */
export const lookAtDocker = `mark=none project=absent known=no
for kind in adopted docker; do [ ! -e "${marks}/$1.$kind" ] || mark=$kind; done
[ ! -e "/etc/relais/stacks/$1.json" ] || known=yes
if [ -S /run/docker.sock ]; then
  states=$(timeout 20 docker ps --all --format '{{.State}}' --filter "label=com.docker.compose.project=$2") || states=silent
  case $states in *running*) project=runs ;; silent) project=silent ;; ?*) project=stopped ;; esac
fi
echo "docker $known $project $mark"`;

export const readDockerSeen = (text: string): DockerSeen | undefined => {
  const [, known, project, mark] =
    /^docker (yes|no) (runs|stopped|absent|silent) (docker|adopted|none)$/m.exec(text) ?? [];
  return known === undefined ? undefined : ({ isKnown: known === 'yes', project, mark } as DockerSeen);
};

/** `.here` is on the node with the project. `.folders` has those into which Docker's containers write. No other node has them, and `relais status` does not miss them there. */
const setMark = `mkdir -p ${marks} && cd ${marks} || exit
[ ! -e "$1.docker" ] || exit 0
rm -f "$1.adopted" "$1.begun"
docker ps --all --quiet --filter "label=com.docker.compose.project=$2" >"$1.here" 2>/dev/null
[ -s "$1.here" ] || rm "$1.here"
cat "$1.here" 2>/dev/null | xargs -r docker inspect --format '{{range .Mounts}}{{if .RW}}{{println .Destination .Source}}{{end}}{{end}}' |
  while read -r inner path; do case $inner in *initdb.d*) ;; *) [ ! -d "$path" ] || echo "$path" ;; esac; done >"$1.folders"
echo "$2" >"$1.new" && sync "$1.new" && mv "$1.new" "$1.docker" && sync .`;

export const removeMark = (stack: string) => script(`rm -f "${marks}/$1.docker" && sync ${marks}`, stack);

/**
 * A new stack must not begin with empty data next to the project, even if that is stopped or Docker does not answer. One that has run is never
 * stopped for it, and neither is one that was restored: Docker has no container then.
 */
export const markChanges = (
  { service, replaces, origin }: StackElement,
  seen: ReadonlyMap<string, DockerSeen | undefined>,
): readonly Change[] => {
  if (replaces === undefined) return [];
  const all = [...seen].flatMap(([node, each]) => (each === undefined ? [] : [{ node, ...each }]));
  const isNew = all.every(({ isKnown }) => !isKnown);
  const holder = all.find(
    ({ project, mark }) =>
      project !== 'absent' && (mark === 'docker' || (isNew && (mark === 'none' || project === 'runs'))),
  );
  const waits = holder !== undefined && (isNew || all.every(({ mark }) => mark !== 'adopted'));
  const isOver = !waits && all.some(({ mark }) => mark === 'adopted');
  return all
    .filter(({ mark }) => (mark === 'docker' ? isOver : waits))
    .map(({ node }): Change => {
      const title = waits
        ? `${service} stays in Docker on ${holder.node}, until you type: relais adopt ${service}`
        : `${service} may run here: it was adopted`;
      const commands = [waits ? script(setMark, service, replaces) : removeMark(service)];
      const step = { id: `${node}/Docker's ${service}`, node, wave: 'stage', origin } as const;
      return {
        difference: { node, change: waits ? 'add' : 'change', title, origin },
        steps: [{ ...step, title: `note who has the data of ${service}`, action: { kind: 'run', commands } }],
      };
    });
};
