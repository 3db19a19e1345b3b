/** Miniflux, from the compose.yaml of its manual, with an image that is built from Debian's package. */
import { expect } from 'vitest';
import { find, hiddenFields, openBrowser } from '../../../real/packaged/browser.ts';
import type { WorkProbe } from './work-probe.ts';

export const minifluxSite = 'read.test';

const password = 'of-a-story';

/** For the URL of the database, and the variables of its service. */
const logins = {
  password: [`miniflux:${password}`, `POSTGRES_USER=miniflux, POSTGRES_PASSWORD=${password}`],
  trust: ['postgres', 'POSTGRES_HOST_AUTH_METHOD=trust'],
} as const;

export const minifluxFiles = (
  folder: string,
  login: keyof typeof logins = 'password',
): Readonly<Record<string, string>> => ({
  [`${folder}/Dockerfile`]: `FROM localhost/php:1
COPY about /about
ENV LISTEN_ADDR=0.0.0.0:8080
USER 65534
CMD ["/usr/bin/miniflux"]
`,
  [`${folder}/about`]: 'Miniflux\n',
  [`${folder}/compose.yaml`]: `services:
  miniflux:
    build: .
    ports: ["80:8080"]
    depends_on: { db: { condition: service_healthy } }
    environment:
      - DATABASE_URL=postgres://${logins[login][0]}@db/miniflux?sslmode=disable
      - RUN_MIGRATIONS=1
      - CREATE_ADMIN=1
      - ADMIN_USERNAME=admin
      - ADMIN_PASSWORD=${password}
  db:
    image: postgres:17
    environment: [${logins[login][1]}, POSTGRES_DB=miniflux]
    volumes: [miniflux-db:/var/lib/postgresql/data]
    healthcheck: { test: [CMD, pg_isready, -U, miniflux], interval: 10s }
volumes: { miniflux-db: }
`,
});

/** A reader who logs in once, and after each event finds all her categories, and makes another. */
export const miniflux: WorkProbe = {
  name: 'miniflux',
  watch: (site) => {
    const browser = openBrowser(site.addresses[0] ?? '', minifluxSite, 'https');
    const titles: string[] = [];
    return async () => {
      if (titles.length === 0)
        await browser('/login', { form: { ...hiddenFields(await browser('/')), username: 'admin', password } });
      const page = await browser('/categories');
      expect(page.path, 'she is logged in').toBe('/categories');
      for (const title of titles) find(page, title);
      const title = `category-${Date.now()}`;
      find(
        await browser('/category/save', { form: { ...hiddenFields(await browser('/category/create')), title } }),
        title,
      );
      titles.push(title);
      return [];
    };
  },
};
