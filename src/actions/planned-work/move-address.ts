/** Moves an address by a location constraint that the nodes remove, whatever becomes of relais or of one of them. */
import { type Command, script, withTimeout } from '../../command/command.ts';
import { awaitIdle } from '../../plan/maintenance-mode.ts';
import { hostOf, mustRun, type WorkContext } from './work-step.ts';

/** Upper limit: services that first wait for their files take longer, see src/node/relais/hand_over/steps.py. */
const longestMoveS = 240;

export const moveAddress = async (resource: string, node: string, on: WorkContext): Promise<void> => {
  const members = on.before.nodes.filter(
    ({ ssh, state }) => ssh === 'reached' && ['online', 'standby'].includes(state),
  );
  await Promise.all(members.map(({ name }) => mustRun(hostOf(on, name), startRemover(resource))));
  await mustRun(hostOf(on, on.before.viewOf ?? ''), move(resource, node));
};

/** Without the constraint, Pacemaker may take the address back. That has to be over before relais looks where it is. */
export const awaitLastMove = (on: WorkContext): Promise<void> =>
  mustRun(hostOf(on, on.before.viewOf ?? ''), lasting(script(`${awaitIdle}await_idle ${longestMoveS}`)));

const lasting = (command: Command): Command => withTimeout(command, (longestMoveS + 30) * 1000);

/** If all nodes lose their power, the probe of the address agent removes it by this id. */
const constraint = `id=relais-moves-$1
remove() { cibadmin --delete --scope constraints --xml-text "<rsc_location id='$id'/>"; }`;

/** It ends after five minutes in any case. Constraints of earlier moves by hand are removed, as by `crm_resource --move`. */
const move = (resource: string, node: string): Command =>
  lasting(
    script(
      `${awaitIdle}${constraint}
end=$(date --utc --date '5 minutes' '+%F %TZ')
cibadmin --modify --allow-create --scope constraints --xml-text "<rsc_location id='$id' rsc='$1'>
  <rule id='$id-rule' score='INFINITY' boolean-op='and'>
    <expression id='$id-node' attribute='#uname' operation='eq' value='$2'/>
    <date_expression id='$id-end' operation='lt' end='$end'/>
  </rule>
</rsc_location>" && crm_resource --clear --resource "$1" && await_idle ${longestMoveS}
code=$?
remove || exit
exit "$code"`,
      resource,
      node,
    ),
  );

/** 105: CRM_EX_NOSUCH. Any other failure is no answer, so it is asked again. */
const remover = `${awaitIdle}${constraint}
look() { cibadmin --query --xpath "//rsc_location[@id='$id']" >/dev/null 2>&1; }
turn=0
until look; do
  code=$? turn=$((turn + 1))
  [ "$code" != 105 ] || [ "$turn" -lt 30 ] || exit 0
  sleep 1
done
# Most moves are over by then, and visitors should not wait for a second scheduler.
sleep 5
look || [ $? != 105 ] || exit 0
await_idle ${longestMoveS}
until remove; do sleep 1; done`;

/** It outlives the connection. systemd expands `$` in a command line, and reads `$$` as `$`: systemd.service(5). */
const startRemover = (resource: string): Command =>
  script(
    `unit=relais-end-move-$1
systemctl stop "$unit.service" 2>/dev/null
systemd-run --quiet --collect --unit="$unit" --description="Removes the constraint of relais move" \\
  --property=RuntimeMaxSec=10min sh -c "$2" sh "$1"`,
    resource,
    remover.replaceAll('$', () => '$$'),
  );
