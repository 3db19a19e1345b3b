/** Finds lines of a unit file that delete the data of containers whenever the unit starts or stops. */
import type { Risk } from '../../../config/accept.ts';

/** docs.docker.com, "docker compose down": --volumes removes named volumes, and those of the containers. */
const deletes =
  /^\s*Exec\w+\s*=.*\b(?:docker|podman)\b.*\b(?:down\b.*\s(?:-[a-z]*v[a-z]*|--volumes)\b|volume\s+(?:rm|prune)\b|prune\b.*\s--volumes\b)/;

/** @param unit with its suffix */
export const deletedVolumes = (unit: string, file: string, text: string): readonly Risk[] =>
  text.split('\n').flatMap((line, at) =>
    deletes.test(line)
      ? [
          {
            ...{ name: `unit-deletes-data:${unit}`, code: 'site/unit-deletes-data' },
            place: { file, line: at + 1, column: 1 },
            message: `This line deletes the volumes of the containers, with their data, each time ${unit} ${/^\s*ExecStop/.test(line) ? 'stops' : 'starts'}. The cluster does that at every move and reboot.`,
            remedy:
              'Remove the option that deletes volumes. To stop the containers and keep their data: docker compose down',
          },
        ]
      : [],
  );
