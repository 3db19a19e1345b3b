/**
 * Answers the requests of the cluster's page in a browser. The page can only name nodes and services of the loaded file, no hosts, commands or files.
 * Each security rule here prevents a hole that another dashboard had.
 */
import { type Context, Hono, type MiddlewareHandler } from 'hono';
import { getCookie, setCookie } from 'hono/cookie';
import * as z from 'zod';
import type { WorkWish } from '../../actions/planned-work/check-work.ts';
import type { DashboardFeed } from './dashboard.ts';
import { isSame, type Session, type Sessions } from './sessions.ts';

/** The answer to a request for planned work: its prediction or its result. */
export interface WorkAnswer {
  readonly kind: 'fit' | 'done' | 'unchanged' | 'refused';
  readonly says: readonly string[];
  /** Digest of the prediction. Only the predicted work is executed. */
  readonly digest?: string;
}

export interface WebWork {
  readonly predict: (wish: WorkWish) => Promise<WorkAnswer>;
  readonly carryOut: (wish: WorkWish, digest: string) => Promise<WorkAnswer>;
}

export interface WebAppParts {
  /** Allowed values of the Host header, for example `127.0.0.1:8631`. */
  readonly hosts: readonly string[];
  readonly sessions: Sessions;
  readonly feed: Pick<DashboardFeed, 'read'>;
  /** Returns the text of `relais why --at`. */
  readonly lookBack: (atMs: number) => Promise<string>;
  /** Makes sure that the terminal shows an address that works. */
  readonly offerAddress: () => void;
  /** Missing if the page is read-only. */
  readonly work?: WebWork | undefined;
  /** The files of the page, by name. */
  readonly files: ReadonlyMap<string, { readonly type: string; readonly text: string }>;
}

interface Variables {
  readonly Variables: { session: Session };
}

/**
 * The name contains the port, because browsers share cookies between all ports of a host, and two clusters may be open. `__Host-` needs Secure,
 * which Safari refuses without TLS even on localhost (https://bugs.webkit.org/show_bug.cgi?id=281149).
 */
const cookieOf = (context: Context): { readonly name: string; readonly secure: boolean } => {
  const secure = !/^(?!.*Chrom).*Safari/.test(context.req.header('user-agent') ?? '');
  const port = /\d*$/.exec(context.req.header('host') ?? '')?.[0];
  return { name: `${secure ? '__Host-' : ''}relais-${port}`, secure };
};

const policy = "default-src 'self'; img-src data:; frame-ancestors 'none'; base-uri 'none'; form-action 'self'";

const name = z.string().regex(/^[\w.-]{1,253}$/);

/** The same work as on the command line. */
const wishSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('move'), service: name, node: name.optional() }),
  z.strictObject({ kind: z.literal('standby'), node: name }),
  z.strictObject({ kind: z.literal('resume'), node: name }),
  z.strictObject({ kind: z.literal('reboot'), node: name }),
  z.strictObject({ kind: z.literal('maintenance'), mode: z.enum(['on', 'off']) }),
]);

/** For a reboot, the user must type the name of the node, because a click can be a mistake. */
const doneSchema = z
  .strictObject({ wish: wishSchema, digest: z.string().max(100), typed: z.string().max(253).optional() })
  .refine(({ wish, typed }) => wish.kind !== 'reboot' || typed === wish.node);

export const makeWebApp = (parts: WebAppParts): Hono<Variables> => {
  const { hosts, sessions, feed, lookBack, offerAddress, work, files } = parts;
  const app = new Hono<Variables>();

  /** An address works once, so each way out of the page needs a new one. Only the terminal of relais web gets it. */
  const refuse = (context: Context): Response => {
    offerAddress();
    return context.text(
      'This page is logged out. To log in, open the last address in the terminal of relais web.',
      401,
    );
  };

  const sessionOf = (context: Context): Session | undefined =>
    sessions.find(getCookie(context, cookieOf(context).name));

  const known: MiddlewareHandler<Variables> = async (context, next) => {
    const session = sessionOf(context);
    if (session === undefined) return refuse(context);
    context.set('session', session);
    return await next();
  };

  /** Pages of another origin cannot send these headers: forms do not have them, and scripts are not allowed. */
  const sameOrigin: MiddlewareHandler<Variables> = async (context, next) => {
    const { csrf } = context.get('session');
    const origin = context.req.header('origin') ?? '';
    const isOurs =
      hosts.some((host) => origin === `http://${host}`) &&
      context.req.header('sec-fetch-site') === 'same-origin' &&
      context.req.header('content-type') === 'application/json' &&
      isSame(context.req.header('x-relais-csrf') ?? '', csrf);
    return isOurs ? await next() : context.text('Only the page of relais web may send this request.', 403);
  };

  app.use(async (context, next) => {
    context.header('content-security-policy', policy);
    context.header('x-content-type-options', 'nosniff');
    context.header('referrer-policy', 'no-referrer');
    context.header('cache-control', 'no-store');
    // Prevents DNS rebinding, in which a foreign name points to this machine.
    return hosts.includes(context.req.header('host') ?? '')
      ? await next()
      : context.text('Wrong host name. Open the address that relais web has printed.', 421);
  });

  app.get('/', async (context) => {
    const token = context.req.query('token');
    if (token !== undefined) {
      // After a link from another site, the browser would not send the cookie either.
      const session = context.req.header('sec-fetch-site') === 'cross-site' ? undefined : sessions.open(token);
      if (session === undefined) return sessionOf(context) === undefined ? refuse(context) : context.redirect('/');
      const { name, secure } = cookieOf(context);
      setCookie(context, name, session.id, { httpOnly: true, sameSite: 'Strict', path: '/', secure });
      return context.redirect('/');
    }
    const session = sessionOf(context);
    if (session === undefined) return refuse(context);
    return context.html(pageHtml(session.csrf, work === undefined ? 'no' : 'yes'));
  });

  app.get('/page/:file', known, (context) => {
    const file = files.get(context.req.param('file') ?? '');
    return file === undefined ? context.notFound() : context.body(file.text, 200, { 'content-type': file.type });
  });

  app.get('/status', known, async (context) => context.json(await feed.read(numberIn(context.req.query('known')))));

  app.get('/why', known, async (context) => {
    const atS = numberIn(context.req.query('at'));
    return atS === undefined ? context.text('Unknown request.', 400) : context.text(await lookBack(1000 * atS));
  });

  app.post('/end', known, sameOrigin, (context) => {
    sessions.close(context.get('session').id);
    return context.body(null, 204);
  });

  if (work === undefined) return app;

  app.post('/predict', known, sameOrigin, async (context) => {
    const wish = wishSchema.safeParse(await bodyOf(context));
    return wish.success ? context.json(await work.predict(wish.data)) : context.text('Unknown request.', 400);
  });

  app.post('/work', known, sameOrigin, async (context) => {
    const wanted = doneSchema.safeParse(await bodyOf(context));
    if (!wanted.success) return context.text('Unknown request.', 400);
    return context.json(await work.carryOut(wanted.data.wish, wanted.data.digest));
  });

  return app;
};

const numberIn = (text = ''): number | undefined => (/^\d{1,10}$/.test(text) ? Number(text) : undefined);

const bodyOf = async (context: Context): Promise<unknown> => {
  const text = await context.req.text();
  if (text.length > 10_000) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

/** Contains no scripts or styles, because the policy allows none in the page itself. */
const pageHtml = (csrf: string, work: 'yes' | 'no'): string => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="csrf" content="${csrf}">
<meta name="work" content="${work}">
<title>relais</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/page/page.css">
<script type="module" src="/page/page.js"></script>
</head>
<body><main id="page"><p>Checking the cluster …</p></main></body>
</html>
`;
