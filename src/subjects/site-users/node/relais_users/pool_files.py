"""The units and the settings of a site's php-fpm. They need nothing of relais, so `relais leave` keeps them."""

from pathlib import Path

from relais_users.machine import SHARED
from relais_users.sessions import SESSIONS, folder_of
from relais_users.state import Site

SHARED_SOCKET = "/run/php/php-fpm.sock"
FINISH_S = 10
_DEBIANS = "php8.2-fpm.service php8.4-fpm.service"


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
    return f"""; Set up by relais. Your own settings belong into the folder of the last line.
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
    return f"""# Set up by relais. It has the version and the php.ini of Debian's php-fpm, and restarts with that.
[Unit]
Description=PHP for {site["name"]}
Requires={unit_of(site, "socket")}
After={_DEBIANS}
PartOf={_DEBIANS}
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
Type=notify
User={user}
Environment=FPM_SOCKETS={socket_of(site)}=3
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
