/** Rules that no firewall service of the host restores at boot. A small unit of relais does it. */
import { type Command, script } from '../../command/command.ts';
import type { Form } from '../plain-server.ts';
import type { FirewallBackends } from './allow-rule.ts';
import { isEnabled, type Look, linesOf } from './look.ts';

const pathsIn = (form: Form) => ({
  list: `/etc/${form}/firewall`,
  program: `/usr/local/lib/${form}/firewall`,
  unit: `/etc/systemd/system/${form}-firewall.service`,
});

const { list, program, unit } = pathsIn('relais');

/**
 * The rules that a chain needs at boot. A line of the list is one of:
 * `iptables-nft top|NUMBER RULE` (NUMBER: how many rules stay behind it), `nft insert|add FAMILY TABLE CHAIN RULE`.
 */
export interface BootRules {
  /** `iptables-nft`, or `nft FAMILY TABLE CHAIN`. */
  readonly chain: string;
  /** Empty if the firewall's own service restores the rules. */
  readonly lines: readonly string[];
}

export const bootLinesOf = (look: Look, chain: string): readonly string[] =>
  linesOf(look, 'boot').filter((line) => chainOf(line) === chain);

/** Other lines of the present list are not kept. */
const isRule = /^(nft|ip6?tables-(nft|legacy)) [A-Za-z0-9 "_./:-]+$/;

const chainOf = (line: string): string => {
  const [tool = '', , ...rest] = line.split(' ');
  return tool === 'nft' ? ['nft', ...rest.slice(0, 3)].join(' ') : tool;
};

export const atBoot = (look: Look, chains: readonly BootRules[], goal: 'keep' | 'take away'): FirewallBackends => {
  const seen = new Set(chains.map(({ chain }) => chain));
  const before = linesOf(look, 'boot');
  // A firewall that is switched off at the moment keeps its lines.
  const unseen = goal === 'keep' ? before.filter((line) => isRule.test(line) && !seen.has(chainOf(line))) : [];
  const lines = [...unseen, ...chains.flatMap((each) => each.lines)];
  const after = lines.length === 0 ? [] : ['# Made by relais: what its firewall unit lets in at boot.', ...lines];
  const isSame = before.join('\n') === after.join('\n');
  if (isSame && (after.length === 0 || isEnabled(look, 'relais-firewall'))) {
    return { backends: [], checks: [], commands: [] };
  }
  const notes =
    before.length === 0
      ? ['+relais-firewall.service: opens these ports again after a reboot']
      : after.length === 0
        ? ['-relais-firewall.service']
        : [
            ...before.filter((line) => !after.includes(line)).map((line) => `-${line}`),
            ...after.filter((line) => !before.includes(line)).map((line) => `+${line}`),
            ...(isSame ? ['+relais-firewall.service: enabled'] : []),
          ];
  return {
    backends: [{ name: list, lacking: [], unkept: [], surplus: [], notes }],
    checks: [],
    commands: [after.length === 0 ? takeAway : install('relais', after.join('\n'))],
  };
};

const installScript = `set -eu
place() {
  mkdir -p "\${1%/*}"
  printf '%s\\n' "$2" >"$1.relais-new"
  chmod 0644 "$1.relais-new"
  sync "$1.relais-new"
  mv -f "$1.relais-new" "$1"
  sync "\${1%/*}"
}
# Units of the admin's own that load a firewall come first, and bring this one along whenever they are started.
loaders=
for file in /etc/systemd/system/*.service; do
  if [ "$file" != "$5" ] && grep -qsE 'ip6?tables|nft|[Ff]irewall' "$file" &&
    ! grep -qsE 'corosync|pacemaker|^After=.*(multi-user|graphical)' "$file"; then
    loaders="$loaders \${file##*/}"
  fi
done
place "$1" "$2"
place "$3" "$4"
place "$5" "$(printf '%s\\n' "$6" | sed "s#^\\(After\\|WantedBy\\)=.*#&$loaders#")"
systemctl daemon-reload
systemctl enable --quiet "\${5##*/}"`;

/** @param rules the text of the list */
const install = (form: Form, rules: string, text = installScript): Command => {
  const paths = pathsIn(form);
  return script(text, paths.list, rules, paths.program, programOf(form), paths.unit, unitText(form));
};

const takeAway: Command = script(
  `systemctl disable --quiet "\${3##*/}" 2>/dev/null
rm -f "$1" "$2" "$3"
rmdir --ignore-fail-on-non-empty "\${1%/*}" "\${2%/*}" 2>/dev/null
systemctl daemon-reload`,
  ...[list, program, unit],
);

const purposes: Readonly<Record<Form, string>> = {
  relais: 'Made by relais: lets its cluster',
  site: 'Set up by relais, which has left. Lets visitors',
};

const programOf = (form: Form): string => `#!/bin/sh
# ${purposes[form]} through firewalls whose rules no service keeps. The rules stand in ${pathsIn(form).list}.
failed=0
while read -r tool place rest; do
  case $tool in
    iptables-nft | ip6tables-nft | iptables-legacy | ip6tables-legacy)
      "$tool-save" -t filter | grep -q '^:INPUT DROP\\|^-A INPUT' || continue
      "$tool" -w -C INPUT $rest -m comment --comment ${form} -j ACCEPT 2>/dev/null && continue
      at=1
      [ "$place" = top ] || at=$(($("$tool" -w -S INPUT | grep -c '^-A') - place + 1))
      [ "$at" -ge 1 ] || at=1
      "$tool" -w -I INPUT "$at" $rest -m comment --comment ${form} -j ACCEPT || failed=1 ;;
    nft)
      chain=$(printf '%s' "$rest" | cut -d ' ' -f 1-3)
      rules=$(nft list chain $chain 2>/dev/null) || continue
      rule=$(printf '%s' "$rest" | cut -d ' ' -f 4-)
      printf '%s' "$rules" | grep -qF "$rule" && continue
      nft "$place rule $rest" || failed=1 ;;
  esac
done <${pathsIn(form).list}
exit $failed`;

const unitText = (form: Form): string => `[Unit]
Description=Openings ${form === 'site' ? 'for visitors' : 'of the relais cluster'} in the firewall
# A host may come up without ever asking for this target, before which firewalls are loaded.
Wants=network.target
After=network.target nftables.service netfilter-persistent.service rc-local.service
${form === 'site' ? '' : 'Before=corosync.service\n'}ConditionPathExists=${pathsIn(form).list}

[Service]
Type=oneshot
ExecStart=/bin/sh ${pathsIn(form).program}

[Install]
WantedBy=multi-user.target`;

/** For the plain server. The list is read on the node, after the ports of the cluster have left it. */
export const keepAtBoot: Command = install(
  'site',
  '',
  `[ -f ${list} ] || exit 0
rules=$(sed '/^#/d; s/comment "relais"/comment "site"/' ${list}) || exit
set -- "$1" "$rules" "$3" "$4" "$5" "$6"
${installScript}`,
);
