#!/bin/sh
# Made by relais: switches a machine off and on at its BMC by IPMI 2.0, fence agent (fence_ipmi).
# It starts sooner than fence_ipmilan, and no list of processes shows the password.
action=reboot ip='' ipport=623 username='' password='' password_script='' cipher='' privlvl=administrator
power_wait=0 power_timeout=20
if [ "$1" = -o ]; then action=$2; else
  while IFS= read -r line || [ -n "$line" ]; do
    name=${line%%=*} value=${line#*=}
    case $name in
      action | ip | ipport | username | password | password_script | cipher | privlvl | power_wait | power_timeout)
        eval "$name=\$value" ;;
    esac
  done
fi

fail() { echo "fence_ipmi: $*" >&2; exit 1; }

# ---- Asking the BMC ----
# $1 is on, off or status; sets answer. ipmitool(1): -E reads the password from the environment.
request() {
  answer=$(IPMITOOL_PASSWORD=$password timeout 20 ipmitool -I lanplus -H "$ip" -p "$ipport" -E -L "$privlvl" \
    ${username:+-U "$username"} ${cipher:+-C "$cipher"} chassis power "$1" 2>&1 </dev/null)
}

# Sets state to on or off. Succeeds only if the BMC has reported which.
read_state() {
  request status
  case $?:$answer in
    0:*'Chassis Power is on'*) state=on ;;
    0:*'Chassis Power is off'*) state=off ;;
    124:*) answer='no answer for 20 s'; return 1 ;;
    *) return 1 ;;
  esac
}
ask() { read_state || fail "$(printf '%s\n' "$answer" | tail -n 1)"; }

seconds() { read -r now _ </proc/uptime; now=${now%.*}; }

# Done when the BMC says so itself. Some refuse an order that changes nothing, or are busy for a moment after one.
turn() {
  ask
  [ "$state" != "$1" ] || return 0
  request "$1"
  output=$answer
  [ "$power_wait" = 0 ] || sleep "$power_wait"
  seconds
  until=$((now + power_timeout))
  while ! read_state || [ "$state" != "$1" ]; do
    seconds
    [ "$now" -lt "$until" ] || fail "it was told to switch $1, and is not $1 after $power_timeout s: $output"
    sleep 0.2
  done
}

# ---- The description for Pacemaker ----
parameter() {
  echo "<parameter name=\"$1\" unique=\"0\" required=\"$2\"><content type=\"$3\"${4:+ default=\"$4\"}/>"
  echo "  <shortdesc lang=\"en\">$5</shortdesc></parameter>"
}
metadata() {
  cat <<END
<?xml version="1.0"?>
<resource-agent name="fence_ipmi" shortdesc="Fence agent for a BMC with IPMI 2.0">
<longdesc>Switches a machine off and on at its BMC, by ipmitool.</longdesc>
<parameters>
$(parameter action 1 string reboot 'Fencing action')
$(parameter ip 1 string '' 'Address of the BMC')
$(parameter ipport 0 integer 623 'Its UDP port')
$(parameter username 0 string '' 'Login name')
$(parameter password 0 string '' 'Password')
$(parameter password_script 0 string '' 'Command that prints the password')
$(parameter cipher 0 string '' 'Cipher suite, such as 3 or 17')
$(parameter privlvl 0 string administrator 'Privilege level: operator or administrator')
$(parameter power_wait 0 second 0 'Seconds to wait after an order, for boards that report too early')
$(parameter power_timeout 0 second 20 'Seconds in which the power has to change')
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
[ -n "$ip" ] || fail 'it needs the address of the BMC: ip'
case $power_wait:$power_timeout in
  *[!0-9:]* | :* | *: | *:*:*) fail 'power_wait and power_timeout are whole seconds' ;;
esac
[ -z "$password_script" ] || password=$(sh -c "$password_script") || fail "no password: $password_script failed"
# As for Debian's agents, white space at its end does not count.
password=${password%"${password##*[![:space:]]}"}
case $action in
  on | off) turn "$action" ;;
  reboot) turn off; turn on ;;
  monitor) ask ;;
  status) ask; [ "$state" = on ] || exit 2 ;;
  *) fail "it knows no action $action" ;;
esac
