/** Probe for uploads of 1 kB to 20 MB. Like most programs, the page leaves it to the kernel when a file reaches the disk. */
import { createHash, randomBytes } from 'node:crypto';
import { copiedWithinMs, inOwnCopy, linesOn, type Probe, pageOf, type Sent, syncedFolder } from './probe.ts';

export const largestUploadBytes = 20_000_000;

export const uploadsFolder = `${syncedFolder}/uploads`;

/** Large ones are rare, because each node has to read all files at each comparison. */
const sizeOf = (n: number): number => {
  if (n % 400 === 200) return largestUploadBytes;
  if (n % 40 === 20) return 1_000_000;
  return [1000, 4096, 20_000, 1500, 150_000, 9000, 2000][n % 7] ?? 1000;
};

const boundary = 'relais-probe-boundary';

const make = (n: number, bytes = sizeOf(n)): Sent => {
  const file = randomBytes(bytes);
  const head = `--${boundary}\r\nContent-Disposition: form-data; name="file"; filename="picture.jpg"\r\n\r\n`;
  return {
    value: { content: createHash('sha1').update(file).digest('hex'), bytes },
    type: `multipart/form-data; boundary=${boundary}`,
    body: Buffer.concat([Buffer.from(head), file, Buffer.from(`\r\n--${boundary}--\r\n`)]),
  };
};

/** Hidden files are Syncthing's unfinished ones, which no visitor gets. */
const list = `import hashlib, os, sys
for folder, _, names in os.walk(sys.argv[1]):
    for name in names:
        if name.startswith("."):
            continue
        try:
            with open(os.path.join(folder, name), "rb") as file:
                print(hashlib.file_digest(file, "sha1").hexdigest(), file.tell(), name)
        except FileNotFoundError:
            pass`;

/** @param seen the folder as the page sees it @param onNodes where it is on the nodes @param around returns a script that runs the given one */
export const uploadsIn = (seen: string, onNodes: string, around = (script: string) => script): Probe => ({
  ...{ name: 'uploads', mayLoseMs: copiedWithinMs, packages: [], make },
  // `relais status` rightly warns of 100 files that are deleted within ten minutes.
  deletesOneIn: 30,
  pages: {
    '.user.ini': 'upload_max_filesize = 32M\npost_max_size = 32M\n',
    // A new folder every hundred writes: a folder has to reach the disk, too.
    'uploads.php': pageOf(`$folder = '${seen}/' . intdiv($key, 100);
$file = "$folder/$key.jpg";
if ($do == 'store') is_dir($folder) || @mkdir($folder, 0755, true);
elseif ($do != 'prepare' && !is_file($file)) absent();
if ($do == 'delete') unlink($file);
elseif ($do != 'prepare' && !move_uploaded_file($_FILES['file']['tmp_name'], $file)) throw new Exception('no upload');`),
  },
  read: async (lab, node) =>
    (await linesOn(lab, node, around('python3 -c "$1" "$2"'), list, onNodes)).map((line) => {
      const [content = '', bytes, ...name] = line.split(' ');
      return { key: name.join(' ').replace(/\.jpg$/, ''), content, bytes: Number(bytes) };
    }),
});

/** For a folder of the service `web`. @param folder its name under `sync:` */
export const uploadsBelow = (folder: string): Probe =>
  uploadsIn(`${folder}/uploads`, `${folder}/uploads`, (script) =>
    inOwnCopy(script.replace('"$2"', '"$copy$2"'), folder),
  );

export const uploads = uploadsBelow(syncedFolder);
