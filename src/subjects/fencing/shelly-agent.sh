#!/bin/sh
# Made by relais: switches a machine off and on at a socket by Shelly, fence agent (fence_shelly).
action=reboot ip='' ipport=80 username=admin password='' password_script='' plug=0
if [ "$1" = -o ]; then action=$2; else
  while IFS= read -r line; do
    name=${line%%=*} value=${line#*=}
    case $name in
      action | ip | ipport | username | password | password_script) eval "$name=\$value" ;;
      # Pacemaker gives the node's name where the file has no number.
      plug) case $value in *[!0-9]* | '') ;; *) plug=$value ;; esac ;;
    esac
  done
fi
case $ip in *:*) ip="[$ip]" ;; esac

fail() { echo "fence_shelly: $*" >&2; exit 1; }

# ---- Asking the plug ----
# For curl's configuration, so that no list of processes has it.
quoted() { printf %s "$1" | sed 's/[\\"]/\\&/g'; }

case $ipport in 443) base="https://$ip" ;; *) base="http://$ip:$ipport" ;; esac
# $1 what is asked besides; sets answer, whose last line is where it leads and the HTTP status.
request() {
  # The first generation knows Basic alone, later ones Digest: curl takes what is asked for.
  # Only later ones have HTTPS, with a certificate that can't be checked. Digest sends no password there.
  case $base in https:*) scheme=--digest ;; *) scheme=--anyauth ;; esac
  answer=$(printf 'user = "%s:%s"\n' "$(quoted "$username")" "$(quoted "$password")" |
    curl --config - "$scheme" --insecure --silent --show-error --max-time 5 --noproxy '*' \
    --write-out '\n%{redirect_url} %{http_code}' "$base/relay/$plug$1" 2>&1)
}

# $1 what is asked besides; sets state to on or off.
ask() {
  request "$1" || fail "unreachable: $(printf %s "$answer" | sed -n 's/^curl: //p')"
  # Sockets sold since 2026 speak HTTPS alone, and lead there. The address stays that of the file.
  case $answer in
    *https://*' 30'[1278])
      port=$(printf %s "$answer" | sed -n 's|^https://[^/]*:\([0-9]\{1,5\}\)/.* 30.$|\1|p')
      base="https://$ip:${port:-443}"
      request "$1" || fail "unreachable: $(printf %s "$answer" | sed -n 's/^curl: //p')" ;;
  esac
  case $answer in
    *401) fail 'it wants another password' ;;
    *404) fail "it has no output $plug" ;;
  esac
  case $(printf %s "$answer" | tr -d '[:space:]') in
    *'"ison":true'*) state=on ;;
    *'"ison":false'*) state=off ;;
    *) fail 'no answer of a Shelly switch' ;;
  esac
}

# Done when the socket says so itself.
turn() {
  ask "?turn=$1"
  for _ in 1 2 3 4 5; do
    ask
    [ "$state" != "$1" ] || return 0
    sleep 1
  done
  fail "it was told to switch $1, and is $state"
}

# ---- The description for Pacemaker ----
metadata() {
  cat <<'END'
<?xml version="1.0"?>
<resource-agent name="fence_shelly" shortdesc="Fence agent for switched sockets by Shelly">
<longdesc>
  Switches a machine off and on at a socket by Shelly, of any generation.
  The machine has to start by itself when its power is back.
</longdesc>
<vendor-url>https://shelly-api-docs.shelly.cloud</vendor-url>
<parameters>
<parameter name="action" unique="0" required="1">
  <content type="string" default="reboot"/>
  <shortdesc lang="en">Fencing action</shortdesc>
</parameter>
<parameter name="ip" unique="0" required="1">
  <content type="string"/>
  <shortdesc lang="en">Address of the socket</shortdesc>
</parameter>
<parameter name="ipport" unique="0" required="0">
  <content type="integer" default="80"/>
  <shortdesc lang="en">Its TCP port</shortdesc>
</parameter>
<parameter name="plug" unique="0" required="0">
  <content type="string" default="0"/>
  <shortdesc lang="en">Number of the output, from 0</shortdesc>
</parameter>
<parameter name="username" unique="0" required="0">
  <content type="string" default="admin"/>
  <shortdesc lang="en">Login name</shortdesc>
</parameter>
<parameter name="password" unique="0" required="0">
  <content type="string"/>
  <shortdesc lang="en">Password, where it has one</shortdesc>
</parameter>
<parameter name="password_script" unique="0" required="0">
  <content type="string"/>
  <shortdesc lang="en">Command that prints the password</shortdesc>
</parameter>
</parameters>
<actions>
<action name="on" automatic="0"/>
<action name="off"/>
<action name="reboot"/>
<action name="status"/>
<action name="monitor"/>
<action name="metadata"/>
</actions>
</resource-agent>
END
}

# ---- The action that Pacemaker asks for ----
[ "$action" != metadata ] || { metadata; exit 0; }
[ -n "$ip" ] || fail 'it needs the address of the socket: ip'
[ -z "$password_script" ] || password=$(sh -c "$password_script") || fail "no password: $password_script failed"
case $action in
  on | off) turn "$action" ;;
  # Long enough for a power supply to run empty.
  reboot) turn off; sleep 5; turn on ;;
  monitor) ask ;;
  status) ask; [ "$state" = on ] || exit 2 ;;
  *) fail "it knows no action $action" ;;
esac
