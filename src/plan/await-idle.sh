# Waits until Pacemaker has nothing more to do. Fails after about $1 seconds.
# Pacemaker 3's crm_resource also waits for an action that a lost node had begun, and so until that node is back.
await_idle() {
  idle_until=$(($(date +%s) + $1))
  until idle_output=$(crm_resource --wait --timeout 10 2>&1); do
    idle_code=$?
    # 124: CRM_EX_TIMEOUT
    if [ "$idle_code" = 124 ]; then
      ! is_idle_without_lost_node || return 0
      [ "$(date +%s)" -ge "$idle_until" ] || continue
    fi
    echo "$idle_output" >&2
    return "$idle_code"
  done
}

is_idle_without_lost_node() {
  cibadmin --query --xpath "//node_state[@crmd='0' or @crmd='offline']//lrm_rsc_op[@rc-code='193']" >/dev/null 2>&1 &&
    crmadmin --status "$(crmadmin --quiet --dc_lookup)" | grep -q S_IDLE
}
