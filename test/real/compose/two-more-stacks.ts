/** Two stacks for sites.real.test.ts, each with a Valkey. One is built, and asks much of PostgreSQL. */

const valkeyPage = (login: string): string => `<?php $server = fsockopen('cache', 6379);
$ask = function ($command) use ($server) { fwrite($server, "$command\\r\\n"); return trim(fgets($server)); };
${login}
$answer = $ask('INCR visits');
if ($answer[0] != ':') http_response_code(503);
echo substr($answer, 1);`;

const serve = 'php -d extension=pdo -d extension=pdo_pgsql -q -S 0.0.0.0:8080 -t /pages';

export const searchFiles = (version: string) => ({
  'search/compose.yaml': `services:
  app:
    build: { context: ., args: { VERSION: "${version}" } }
    ports: ["8080:8080"]
  db:
    image: pgvector/pgvector:pg17
    environment:
      POSTGRES_USER: search
      POSTGRES_PASSWORD: "it's of a test"
      POSTGRES_INITDB_ARGS: --locale=fr_FR.UTF-8
      TZ: Europe/Paris
    volumes: [./first:/docker-entrypoint-initdb.d]
  cache:
    image: redis:7
    command: redis-server --requirepass of-a-test --maxmemory 32mb
`,
  'search/Dockerfile': `FROM localhost/php:1
ARG VERSION
COPY pages /pages
RUN echo "$VERSION" >/pages/index.html
USER 33
CMD ${serve}
`,
  'search/.dockerignore': 'pages/left-out.html\n',
  'search/pages/left-out.html': 'not in the image',
  'search/pages/visit.php': valkeyPage("$ask('AUTH of-a-test');"),
  'search/pages/words.php': `<?php $db = new PDO('pgsql:host=db;dbname=search', 'search', "it's of a test");
echo implode(' ', $db->query("SELECT string_agg(word, ',' ORDER BY word), min(place <-> '[0,0]'), current_setting('timezone'), current_setting('is_superuser') FROM words")->fetch(PDO::FETCH_NUM));`,
  'search/pages/store.php': `<?php http_response_code(503);
(new PDO('pgsql:host=db;dbname=search', 'search', "it's of a test"))->exec('UPDATE words SET word = word');
http_response_code(200);`,
  'search/first/1.sql': "CREATE TABLE words (word text, place vector(2)); INSERT INTO words VALUES ('zèbre', '[3,4]');",
  'search/first/2.sh': `psql -U "$POSTGRES_USER" -d "$POSTGRES_DB" -c "INSERT INTO words VALUES ('été', '[6,8]')"`,
});

export const counterFiles = {
  'counter/compose.yaml': `services:
  app: { image: localhost/php:1, command: ${serve}, ports: ["8080:8080"], volumes: [./pages:/pages] }
  cache: { image: "valkey/valkey:8" }
`,
  'counter/pages/index.html': 'counter',
  'counter/pages/visit.php': valkeyPage(''),
};
