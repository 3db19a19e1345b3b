#!/bin/sh
# Made by relais: switches rented servers off and on by the interface of their provider, fence agent (fence_provider).
action=reboot plug=''
if [ "$1" = -o ]; then action=$2; else
  while IFS= read -r line; do
    case $line in action=*) action=${line#*=} ;; plug=*) plug=${line#*=} ;; esac
  done
fi
provider=/usr/local/lib/relais/provider

metadata() {
  cat <<'END'
<?xml version="1.0"?>
<resource-agent name="fence_provider" shortdesc="Fence agent for rented servers">
<longdesc>
  Switches rented servers off and on by the interface of their provider. The node has its settings in /etc/relais.
</longdesc>
<vendor-url>https://www.clusterlabs.org</vendor-url>
<parameters>
<parameter name="action" unique="0" required="1">
  <content type="string" default="reboot"/>
  <shortdesc lang="en">Fencing action</shortdesc>
</parameter>
<parameter name="plug" unique="0" required="0">
  <content type="string"/>
  <shortdesc lang="en">Name of the node</shortdesc>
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

# Pacemaker ends an agent after 60 s, unless it is told otherwise.
export LIMIT=50
case $action in
  metadata) metadata ;;
  on | off) exec "$provider" "$action" "$plug" ;;
  reboot) "$provider" off "$plug" && exec "$provider" on "$plug" ;;
  status)
    state=$("$provider" state "$plug") || exit 1
    [ "$state" = on ] || exit 2 ;;
  monitor) exec "$provider" servers >/dev/null ;;
  *) echo "fence_provider: it knows no action $action" >&2; exit 1 ;;
esac
