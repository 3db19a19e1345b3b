/** Three shops whose version N needs the column cN: Debian's Django as a unit and as a stack, and PHP with SQLite in its own folder. */

export interface Version {
  readonly number: number;
  readonly fails?: true;
}

const upTo = (number: number): readonly number[] => Array.from({ length: number }, (_, at) => at + 1);

const manage = `import os, sys
from django.core.management import execute_from_command_line
os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
execute_from_command_line(sys.argv)
`;

const settings = `from os import environ
SECRET_KEY, ALLOWED_HOSTS, INSTALLED_APPS, ROOT_URLCONF = "test", ["*"], ["shop"], "shop.urls"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
login = {key: environ.get(f"DB_{key}", "") for key in ("NAME", "USER", "PASSWORD", "HOST")}
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", **login}}
`;

const urls = (number: number): string => `from django.http import HttpResponse
from django.urls import path
from shop.models import Order
def page(request):
    Order.objects.create(c${number}=1) if request.method == "POST" else Order.objects.first()
    return HttpResponse("${number}")
urlpatterns = [path("", page)]
`;

const column = 'models.IntegerField(null=True)';

const migration = (number: number, operation: string): readonly [string, string] => [
  `shop/migrations/m${number}.py`,
  `from django.db import migrations, models
class Migration(migrations.Migration):
    dependencies = [${number === 0 ? '' : `("shop", "m${number - 1}")`}]
    operations = [migrations.${operation}]
`,
];

const django = (folder: string, { number, fails }: Version): Readonly<Record<string, string>> => {
  const fields = upTo(number).map((each) => `    c${each} = ${column}\n`);
  const files = [
    ...Object.entries({
      ...{ 'manage.py': manage, 'settings.py': settings, 'shop/urls.py': urls(number) },
      ...{ 'shop/__init__.py': '', 'shop/migrations/__init__.py': '' },
      'shop/models.py': `from django.db import models\nclass Order(models.Model):\n${fields.join('')}`,
    }),
    migration(0, 'CreateModel("Order", [("id", models.AutoField(primary_key=True))])'),
    ...upTo(number).map((each) => migration(each, `AddField("Order", "c${each}", ${column})`)),
    ...(fails ? [migration(number + 1, 'RunSQL("SELECT no_such_column")')] : []),
  ];
  return Object.fromEntries(files.map(([name, text]) => [`${folder}/${name}`, text]));
};

const gunicorn = (bind: string): string =>
  `/usr/bin/gunicorn -b ${bind} --worker-tmp-dir /dev/shm -e DJANGO_SETTINGS_MODULE=settings "django.core.wsgi:get_wsgi_application()"`;

export const unitFiles = (version: Version) => ({
  ...django('app', version),
  'app.env': `RELEASE=${version.number}\n`,
  'app.service': `[Service]
User=www-data
Environment=DB_NAME=orders "GREETING=100%% two words"
WorkingDirectory=/srv/relais/app/current
ExecStart=${gunicorn('127.0.0.1:8000')}
`,
});

/** Notes its version in SQLite, on the mirrored volume. It waits while that has the file `wait`. */
const noteVersion = ({ number, fails }: Version): string => `import os, sqlite3, time
print("stack ${number} begins", flush=True)
while os.path.exists("/files/wait"):
    time.sleep(0.2)
sqlite3.connect("/files/versions.db").executescript("""PRAGMA journal_mode=WAL; CREATE TABLE IF NOT EXISTS versions (number);
${fails ? 'DELETE FROM versions' : `INSERT INTO versions VALUES (${number})`}""")
`;

/** The image is empty, and gets the host's /usr. */
export const stackFiles = (version: Version) => ({
  ...django('stack/code', version),
  'stack/code/note.py': noteVersion(version),
  'stack/compose.yaml': `services:
  app:
    image: localhost/empty:1
    user: "1000"
    working_dir: /code
    command: ${gunicorn('0.0.0.0:8080')}
    ports: ["80:8080"]
    volumes: ["/usr:/usr:ro", ./code:/code, files:/files]
    environment: { DB_HOST: db, DB_NAME: stack, DB_USER: stack, DB_PASSWORD: secret }
  db: { image: "postgres:17", environment: { POSTGRES_USER: stack, POSTGRES_PASSWORD: secret } }
volumes: { files: }
`,
});

const open = `<?php $db = new PDO('sqlite:' . __DIR__ . '/../database/shop.sqlite');`;

/** Its migration waits while its node has /srv/signs/wait. */
export const folderFiles = ({ number, fails }: Version) => ({
  'shop/storage/empty': '',
  'shop/public/index.php': `${open}
$db->query($_SERVER['REQUEST_METHOD'] == 'POST' ? 'INSERT INTO orders (c${number}) VALUES (1)' : 'SELECT c${number} FROM orders');
echo ${number};`,
  'shop/database/migrate.php': `${open}
file_put_contents('storage/runs', '${number}', FILE_APPEND);
file_put_contents('database/report-${number}', '${number}');
echo 'shop ${number} as ', shell_exec('id -un');
while (glob('/srv/signs/wait')) usleep(200000);
$db->exec('PRAGMA journal_mode=WAL; CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY)');
${fails ? "$db->exec('DELETE FROM orders');" : ''}
if (!$db->query("SELECT ${fails ? 'no_such_column' : 1} FROM pragma_table_info('orders') WHERE name = 'c${number}'")->fetchAll())
  $db->exec('ALTER TABLE orders ADD COLUMN c${number}');`,
});

export const servicesAt = (ip: string): string => `services:
  web:
    address: ${ip}/24
    database: { engine: postgresql, names: [orders] }
    nginx:
      packages: [php-sqlite3]
      sites:
        shop.test: { root: ./shop, public: public, php: yes, writable: yes, user: shop, migrate: php database/migrate.php }
        app.test: { proxy: "http://127.0.0.1:8000", database: orders }
        stack.test:
          compose: { file: ./stack/compose.yaml, volumes: { /usr: no, ./code: copy, files: sync } }
          migrate: python3 note.py && python3 manage.py migrate && id -u >>/files/runs
  app:
    unit: { name: app, file: ./app.service, environment: ./app.env, folder: ./app, packages: [python3-django, python3-psycopg2, gunicorn] }
    expect: http://127.0.0.1:8000/
    migrate: |
      echo "release $RELEASE as $(id -un), $GREETING"
      python3 /srv/relais/app/current/manage.py migrate
`;
