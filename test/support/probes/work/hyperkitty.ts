/** HyperKitty, the archive of Mailman, from Debian's package: nginx, gunicorn and a worker, with logins and tasks in Valkey. */
import { expect, vi } from 'vitest';
import { patiently } from '../../../real/admin.ts';
import { type Browser, find, hiddenFields, openBrowser } from '../../../real/packaged/browser.ts';
import { makeImageOf } from '../../php-image.ts';
import type { WorkProbe } from './work-probe.ts';

export const hyperkittySite = 'lists.test';

/** It asks the database. */
export const hyperkittyPage = '/api/lists/?format=json';

export const makeHyperkittyImage = makeImageOf('hyperkitty', [
  'python3-django-hyperkitty',
  'python3-psycopg2',
  'python3-redis',
  'gunicorn',
  'nginx',
  'tzdata',
]);

const [password, list] = ['of-a-story', 'news@lists.test'];

const settings = `SECRET_KEY = MAILMAN_ARCHIVER_KEY = "${password}"
ALLOWED_HOSTS = MAILMAN_ARCHIVER_FROM = ["*"]
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
SITE_ID, ROOT_URLCONF, STATIC_URL, STATIC_ROOT, USE_TZ = 1, "urls", "/static/", "/tmp/static", True
MAILMAN_REST_API_URL, MAILMAN_REST_API_USER, MAILMAN_REST_API_PASS = "http://127.0.0.1:8001", "nobody", "nothing"
DEFAULT_AUTO_FIELD, FILTER_VHOST = "django.db.models.AutoField", False
INSTALLED_APPS = [
    *(f"django.contrib.{name}" for name in "admin auth contenttypes sessions sites messages staticfiles".split()),
    *"hyperkitty django_mailman3 rest_framework django_gravatar compressor haystack django_extensions django_q".split(),
    *("allauth", "allauth.account", "allauth.socialaccount"),
]
MIDDLEWARE = [
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "allauth.account.middleware.AccountMiddleware",
]
PROCESSORS = [
    "django.template.context_processors.request",
    "django.contrib.auth.context_processors.auth",
    "django.contrib.messages.context_processors.messages",
]
TEMPLATES = [{
    "BACKEND": "django.template.backends.django.DjangoTemplates",
    "APP_DIRS": True,
    "OPTIONS": {"context_processors": PROCESSORS},
}]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "db", "NAME": "lists", "USER": "lists", "PASSWORD": SECRET_KEY}}
CACHES = {"default": {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": "redis://queue"}}
SESSION_ENGINE = "django.contrib.sessions.backends.cache"
Q_CLUSTER = {"redis": {"host": "queue"}, "workers": 1, "timeout": 60, "retry": 90, "save_limit": 0, "scheduler": False}
HAYSTACK_CONNECTIONS = {"default": {"ENGINE": "haystack.backends.simple_backend.SimpleEngine"}}
LOGGING = {"version": 1, "handlers": {"out": {"class": "logging.StreamHandler"}}, "root": {"handlers": ["out"], "level": "ERROR"}}
`;

const urls = `from django.contrib import admin
from django.urls import include, path

urlpatterns = [path("admin/", admin.site.urls), path("accounts/", include("allauth.urls")), path("", include("hyperkitty.urls"))]
`;

/** Like most images, it migrates at each start. gunicorn begins as root, and serves as another user. */
const wsgi = `from django.contrib.auth import get_user_model
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.db import connection

application = get_wsgi_application()
call_command("migrate", verbosity=0)
if not get_user_model().objects.exists():
    get_user_model().objects.create_superuser("admin", password="${password}")
connection.close()
`;

/** With a variable in `proxy_pass`, it asks a name server and not /etc/hosts. */
const gate = `daemon off; pid /tmp/pid; error_log stderr; events {}
http {
  access_log off; resolver 127.0.0.11;
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((each) => `${each}_temp_path /tmp/${each};`).join(' ')}
  server { listen 8080; location / { set $web web:8000; proxy_pass http://$web; proxy_set_header Host $host; } }
}
`;

export const hyperkittyFiles = (folder: string): Readonly<Record<string, string>> => ({
  [`${folder}/app/settings.py`]: settings,
  [`${folder}/app/urls.py`]: urls,
  [`${folder}/app/wsgi.py`]: wsgi,
  [`${folder}/nginx.conf`]: gate,
  // The check leaves the modules compiled.
  [`${folder}/Dockerfile`]: `FROM localhost/hyperkitty:1
COPY app /app
WORKDIR /app
ENV DJANGO_SETTINGS_MODULE=settings
RUN python3 -m django check && python3 -m gunicorn --version
CMD ["gunicorn", "--preload", "--user=65534", "--threads=4", "--bind=0.0.0.0:8000", "wsgi"]
`,
  [`${folder}/compose.yaml`]: `services:
  gate:
    image: localhost/hyperkitty:1
    user: "65534"
    command: /usr/sbin/nginx -e stderr
    ports: ["8080:8080"]
    volumes: [./nginx.conf:/etc/nginx/nginx.conf]
    depends_on: [web]
  web:
    build: .
    depends_on: [db, queue]
  worker:
    build: .
    user: "65534"
    command: python3 -m django qcluster
    depends_on: [db, queue]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: lists, POSTGRES_PASSWORD: ${password} }
    volumes: [db:/var/lib/postgresql/data]
  queue:
    image: valkey/valkey:8
volumes: { db: }
`,
});

const archive = async (browser: Browser, subject: string): Promise<void> => {
  const head = `From: reader@lists.test\nTo: ${list}\nSubject: ${subject}\nMessage-ID: <${subject}@lists.test>`;
  const message = { name: 'mail', type: 'text/plain', bytes: Buffer.from(`${head}\n\nHello\n`) };
  const headers = { authorization: `Token ${password}` };
  find(await browser('/api/mailman/archive', { form: { mlist: list, message }, headers }), '"url"');
};

const countDoneTasks = async (browser: Browser): Promise<number> =>
  Number(find(await browser('/admin/django_q/success/'), /(\d+) Successful task/));

/** An admin who logs in once. After each event she finds all mails, sends another, and sees that the worker has done its tasks. */
export const hyperkitty: WorkProbe = {
  name: 'hyperkitty',
  watch: (site) => {
    const browser = openBrowser(site.addresses[0] ?? '', hyperkittySite, 'https');
    const subjects: string[] = [];
    return async () => {
      if (subjects.length === 0) {
        const form = { ...hiddenFields(await browser('/admin/login/')), username: 'admin', password, next: '/admin/' };
        await browser('/admin/login/', { form, headers: { referer: `https://${hyperkittySite}/` } });
      }
      const done = await countDoneTasks(browser);
      const mails = await browser(`/api/list/${list}/emails/?format=json`);
      for (const subject of subjects) find(mails, subject);
      const subject = `mail-${Date.now()}`;
      await archive(browser, subject);
      subjects.push(subject);
      await vi.waitFor(async () => expect(await countDoneTasks(browser)).toBeGreaterThan(done), patiently(30_000));
      return [];
    };
  },
};
