/** Visitors of the program in examples/compose. */
import http from 'node:http';

interface Answer {
  /** 0 where none came. */
  readonly status: number;
  readonly page: string;
}

/** A note arrives as slowly as over a poor line, so that one is under way whenever the containers stop. */
const noteMs = 1500;

export const askNotes = (ip: string, path: string, text?: string): Promise<Answer> =>
  new Promise((resolve) => {
    const body = text === undefined ? '' : `text=${text}`;
    const headers = { cookie: 'session=anna', 'content-length': body.length };
    const wishes = {
      host: ip,
      path,
      headers,
      method: body === '' ? 'GET' : 'POST',
      agent: false,
      signal: AbortSignal.timeout(70_000),
    };
    const none = (error: Error): void => resolve({ status: 0, page: error.message });
    const request = http
      .request(wishes, (answer) => {
        let page = '';
        answer.on('data', (part) => (page += part)).on('error', none);
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, page }));
      })
      .on('error', none);
    if (body === '') return void request.end();
    request.write(body.slice(0, 1));
    request.on('socket', (socket) =>
      socket.once('connect', () => setTimeout(() => request.end(body.slice(1)), noteMs)),
    );
  });

export interface NotesWritten {
  readonly stored: readonly string[];
  /** The answers of the others. */
  readonly failed: readonly string[];
  /** The longest time without a stored note. */
  readonly gapMs: number;
}

/** A note each second, from before the work until one is stored after it. */
export const writeNotesWhile = async (ip: string, work: () => Promise<unknown>): Promise<NotesWritten> => {
  const [stored, failed, open]: [string[], string[], Promise<unknown>[]] = [[], [], []];
  let [lastMs, gapMs] = [performance.now(), 0];
  const write = async (): Promise<boolean> => {
    const text = `note-${Date.now()}-${open.length}`;
    const { status, page } = await askNotes(ip, '/', text);
    if (status !== 200) return failed.push(`${status} ${page.slice(0, 80)}`) < 0;
    [gapMs, lastMs] = [Math.max(gapMs, performance.now() - lastMs), performance.now()];
    return stored.push(text) > 0;
  };
  const timer = setInterval(() => open.push(write()), 1000);
  try {
    await work();
    for (const untilMs = Date.now() + 180_000; !(await write()); await new Promise((done) => setTimeout(done, 500)))
      if (Date.now() > untilMs) throw new Error(`No note is stored: ${failed.at(-1)}`);
  } finally {
    clearInterval(timer);
    await Promise.all(open);
  }
  return { stored, failed, gapMs: Math.round(gapMs) };
};
