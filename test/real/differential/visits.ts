/** What visitors do, with Debian's clients. A new visit is an entry in one of these lists. */
import { longName } from './sites.ts';

export interface Visit {
  readonly name: string;
  /** sh, in an empty folder. `$domain` ends the names of the sites. `get` is curl, and prints the status behind the body. */
  readonly script: string;
  /** What the plain server must give. Otherwise two servers that fail alike would pass. */
  readonly plain: RegExp;
  /** Its row in docs/differences.md, and what relais gives instead. */
  readonly difference?: { readonly row: string; readonly relais: RegExp };
}

export const clientPackages = ['chromium', 'litmus', 'nghttp2-client', 'git', 'python3-websockets', 'wget'];

const scroll = (url: string): string => `get -c cookies -o /dev/null "${url}"
for screen in 1 2 3; do
  get -b cookies --parallel --parallel-immediate -o "$screen-#1" "${url}?[1-40]" & sleep 1.5
done | sort | uniq -c`;

/** They need curl and the PHP site, and no TLS. CI's story has them. */
export const quickVisits: readonly Visit[] = [
  {
    name: 'one visitor loads 120 thumbnails',
    script: scroll('http://shop.$domain/thumbnail.php'),
    plain: /120 +200$/,
  },
  {
    name: 'ranges of a file',
    script: 'for range in 0-3 -5; do get -r "$range" "http://shop.$domain/numbers.txt"; done',
    plain: /^0\n1\n 206\n9999\n 206$/,
  },
  {
    name: 'a chunked upload to PHP',
    script: 'seq 500000 | get -T - "http://shop.$domain/checksum.php"; seq 500000 | md5sum',
    plain: /^(\w{32}) 200\n\1/,
  },
  {
    name: "PHP's own 503 for maintenance",
    script: 'get -D headers "http://shop.$domain/maintenance.php"; grep -i ^retry-after headers',
    plain: /^back at noon 503\nRetry-After: 3600/,
  },
  {
    name: 'a hidden file',
    script: 'get "http://shop.$domain/.env"',
    plain: /secret\n 200$/,
    difference: { row: 'Hidden files', relais: /^(?!.*secret).* (?:200|40[34])$/s },
  },
];

/** They mostly wait, so they run next to the others. */
export const slowVisits: readonly Visit[] = [
  {
    name: 'an export that takes five minutes',
    script: 'get -o export "https://shop.$domain/export.php"; wc -l <export; md5sum export',
    plain: /^200\n50000\n/,
  },
  {
    name: 'a slow upload',
    script: 'seq 500000 >file; get --limit-rate 40k -T file "https://shop.$domain/store.php"',
    plain: /^3388895 200$/,
  },
  {
    name: 'long polling in PHP',
    script: `for tab in 1 2 3 4; do get "https://shop.$domain/poll.php?[1-3]" >"$tab" & done; wait
cat 1 2 3 4 | uniq -c`,
    plain: /^12 no news 200$/,
  },
];

/** Only for nginx: Apache has no buffer for answers, so gunicorn kills the worker on a plain server, too. */
export const slowDownload: Visit = {
  name: 'a slow download from an application',
  script: 'wget -q --tries 1 --limit-rate 400k "http://app.$domain/download"; wc -c <download; md5sum download',
  plain: /^41943040\n/,
};

const twentyPages = (site: string): string =>
  String.raw`curl -s -m 60 -o "page-#1" -w '%{http_code}\n' "http://${site}.$domain/?[1-20]"`;

export const otherVisits: readonly Visit[] = [
  {
    name: 'Chromium shows a gallery',
    // It resolves no other name, so it can't call its maker.
    script: `chromium --headless --no-sandbox --disable-gpu --disable-dev-shm-usage --disable-background-networking \\
  --host-resolver-rules="MAP * ~NOTFOUND, EXCLUDE *.test" --user-data-dir=profile --ignore-certificate-errors \\
  --dump-dom "https://shop.$domain/gallery.php" 2>/dev/null | grep -o '<title>[0-9]*'`,
    plain: /^<title>120$/,
  },
  {
    name: 'one visitor loads 120 thumbnails from an application',
    script: scroll('https://app.$domain/thumbnail'),
    plain: /120 +200$/,
  },
  {
    name: 'h2load',
    script: `for page in numbers.txt checksum.php; do
  h2load -n 360 -c 4 -m 20 "https://shop.$domain/$page" | grep '^status codes'
done`,
    plain: /360 2xx.*\n.* 360 2xx/,
  },
  {
    name: 'litmus, for WebDAV',
    script: String.raw`litmus -k "http://dav.$domain/" | grep -aoE '[a-z_0-9]+\.* (pass|FAIL|SKIPPED)|summary.*'`,
    plain: /summary for .basic.: of 1\d tests run: 1\d passed.*summary for .http/s,
  },
  {
    name: 'git pushes and clones over HTTPS',
    script: `export GIT_SSL_NO_VERIFY=1 GIT_AUTHOR_DATE='1700000000 +0000' GIT_COMMITTER_DATE='1700000000 +0000'
git init -q -b main one; seq 2000000 >one/numbers; git -C one add .
git -C one -c user.name=test -c user.email=test@shop.test commit -q -m numbers
git -C one push -q "https://git.$domain/git/code.git" main && git clone -q "https://git.$domain/git/code.git" two
git -C two rev-parse HEAD; wc -l <two/numbers`,
    plain: /^\w{40}\n2000000$/,
  },
  {
    name: 'pages next to 1,000 open WebSockets',
    script: `ulimit -n 4096; python3 /srv/open_sockets.py "ws://chat.$domain/socket" 1000 ${twentyPages('chat')} | uniq -c`,
    plain: /^20 200\n +1 1000 echoes$/,
  },
  {
    name: 'pages next to 60 streams of server-sent events',
    script: `get -N -m 20 -H 'Accept: text/event-stream' --parallel --parallel-immediate --parallel-max 60 \\
  -o 'events-#1' "http://chat.$domain/events?[1-60]" >/dev/null 2>&1 &
sleep 10; ${twentyPages('chat')} | uniq -c; wait; cat events-* | grep -c first`,
    plain: /^20 200\n60$/,
  },
  {
    name: 'methods, encoded paths and a chunked upload to an application',
    script: `for method in PUT PATCH DELETE OPTIONS; do get -X $method -d x "https://app.$domain/a%2Fb/.c%20d?e=%26"; done
seq 500000 | get -T - "https://app.$domain/upload"`,
    plain: /^(?:[A-Z]+ \S+ \w{32}\n 200\n?){5}$/,
  },
  {
    name: "an application's own 503 for maintenance",
    script: 'get -D headers "http://app.$domain/maintenance"; grep -i ^retry-after headers',
    plain: /^back at noon\n 503\nRetry-After: 3600/,
  },
  {
    name: 'a site that calls itself',
    script: 'get "http://shop.$domain/calls-itself.php"',
    plain: /^same machine 200$/,
  },
  {
    name: 'one machine answers on all ports of a virtual host',
    script: `for port in 80 8448; do curl -sf "http://git.$domain:$port/machine"; done | uniq -c | awk '{ print $1 }'`,
    plain: /^2$/,
  },
  {
    name: 'a name of 60 letters',
    script: `get -r 0-1 "https://${longName}.$domain/numbers.txt"`,
    plain: /^0\n 206$/,
  },
];

/** After each of the admin's chores. */
export const firstPages: Visit = {
  name: 'a page of each site',
  script: `for page in shop.$domain/checksum.php app.$domain chat.$domain; do get -m 60 "https://$page"; done`,
  plain: /^\w{32} 200\n.*\n 200\nchat\n 200$/,
};
