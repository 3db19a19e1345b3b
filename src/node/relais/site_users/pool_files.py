"""The units and the settings of a site's php-fpm. They need nothing of relais, so `relais leave` keeps them."""

from pathlib import Path

from relais.contracts.site_users import Site
from relais.site_users.machine import SHARED
from relais.site_users.sessions import SESSIONS, folder_of

SHARED_SOCKET = "/run/php/php-fpm.sock"
FINISH_S = 10
# All sites have this program.
INHERIT = Path("/etc/site-php/inherit")
INHERIT_TEXT = f"""# Set up by relais: runs before the PHP of a site starts. $1 the site, $2 its account.
# The site gets the settings of Debian's pool www, which may forbid functions or folders.
set -e
umask 027
version=$(readlink -e {SHARED_SOCKET} | grep -o '[0-9][0-9.]*') || version=$(ls -v /etc/php | tail -n 1)
file=/run/site-php/$1.www.conf
awk '/^[ \\t]*[[]/ {{ inside = /[[]www[]]/ }}
  inside && /^[ \\t]*(php_(admin_)?(value|flag)[[]|env[[]|clear_env|request_terminate|pm.max_requests|security[.])/
  ' "/etc/php/$version/fpm/pool.d"/*.conf >"$file"
# /tmp may be in memory, and would count for the site's limit.
grep -qsE '^[^;]*(open_basedir|upload_tmp_dir)' "$file" "/etc/php/$version/fpm/php.ini" \\
  "/etc/php/$version/fpm/conf.d"/*.ini || echo 'php_admin_value[upload_tmp_dir] = /var/tmp' >>"$file"
chgrp "$(id -g "$2")" "$file"
"""


def socket_of(site: Site) -> Path:
    return Path(f"/run/site-php/{site['pool']}.sock")


def unit_of(site: Site, kind: str = "service") -> str:
    return f"site-php-{site['pool']}.{kind}"


def files_of(site: Site, user: str) -> dict[Path, str]:
    units, settings = Path("/etc/systemd/system"), Path(f"/etc/site-php/{site['pool']}.conf")
    return {
        settings: _settings(site, user),
        units / unit_of(site): _service(site, user, settings),
        units / unit_of(site, "socket"): _socket(site),
    }


def _settings(site: Site, user: str) -> str:
    fresh = """; PHP on another node may have changed a file, and has reset only its own cache.
php_admin_flag[opcache.validate_timestamps] = on
php_admin_value[opcache.revalidate_freq] = 2
"""
    return f"""; Set up by relais. For your own settings: /etc/site-php/{site["pool"]}.d/*.conf.
[global]
error_log = syslog
syslog.ident = site-php
process_control_timeout = {FINISH_S}s

[site]
listen = {socket_of(site)}
pm = ondemand
pm.max_children = {site["workers"]}
pm.status_listen = /run/site-php/{site["pool"]}.d/status.sock
pm.status_path = /relais-status
env[USER] = "{user}"
env[HOME] = $HOME
{fresh if site["written"] else ""}; Twice: the first line counts for settings with brackets, the last for others.
include = /etc/site-php/{site["pool"]}.d/*.conf
include = /run/site-php/{site["pool"]}.www.conf
include = /etc/site-php/{site["pool"]}.d/*.conf
"""


def _socket(site: Site) -> str:
    return f"""# Set up by relais. Requests wait here while PHP starts.
[Unit]
Description=Queue of PHP for {site["name"]}

[Socket]
ListenStream={socket_of(site)}
SocketUser={SHARED}
SocketMode=0600
TriggerLimitIntervalSec=0

[Install]
WantedBy=sockets.target
"""


def _service(site: Site, user: str, settings: Path) -> str:
    sessions = "" if user == SHARED else f"BindPaths={folder_of(site['pool'])}:{SESSIONS}\n"
    installed = {path.name for path in Path("/lib/systemd/system").glob("php*-fpm.service")}
    debians = " ".join(sorted({"php8.2-fpm.service", "php8.4-fpm.service", *installed}))
    return f"""# Set up by relais. It has the version and the php.ini of Debian's php-fpm, and restarts with that.
[Unit]
Description=PHP for {site["name"]}
Requires={unit_of(site, "socket")}
After={debians}
PartOf={debians}
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
Type=notify
User={user}
Environment=FPM_SOCKETS={socket_of(site)}=3
ExecStartPre=+/bin/sh {INHERIT} {site["pool"]} {user}
ExecStart=/bin/sh -c 'version=$$(readlink -e {SHARED_SOCKET} | grep -o "[0-9][0-9.]*"); \\
  exec "$$(ls -v /usr/sbin/php-fpm$$version* | tail -n 1)" --nodaemonize --fpm-config {settings}'
ExecReload=/bin/kill -USR2 $MAINPID
KillSignal=SIGQUIT
KillMode=mixed
SuccessExitStatus=SIGKILL
Restart=on-failure
RestartSec=1
RuntimeDirectory=site-php/{site["pool"]}.d
RuntimeDirectoryMode=0700
MemoryMax={site["memoryMb"]}M
OOMPolicy=continue
PrivateTmp=yes
ProtectProc=invisible
{sessions}"""
