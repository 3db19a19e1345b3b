import { describe, expect, it } from 'vitest';
import { readJournal } from './read-journal.ts';
import { printParts, takeoverParts } from './takeover-parts.ts';

/** As Debian 13's journal has it, after the power of two was cut. */
const journal = `79.085 one corosync[102]:   [TOTEM ] A processor failed, forming new configuration: token timed out (1500ms), waiting 60ms for consensus.
79.168 one pacemaker-attrd[140]:  notice: Node two state is now lost
79.481 one corosync[102]:   [MAIN  ] Completed service synchronization, ready to provide service.
79.482 one pacemaker-controld[142]:  notice: Node two state is now lost
80.028 one pacemaker-schedulerd[141]:  notice: Actions: Fence (reboot) two 'peer is no longer part of the cluster'
80.028 one pacemaker-schedulerd[141]:  notice: Actions: Move       web-ip        ( two -> one )
81.575 one pacemaker-fenced[138]:  notice: Operation 'reboot' targeting two by one for pacemaker-controld.142@one: OK (Done)
81.968 one pacemaker-controld[142]:  notice: Result of start operation for web-ip on one: OK
`;
const partsOf = (text: string) => takeoverParts(readJournal('one', text), 'two', 'one', 81_968);

describe('the time of a takeover', () => {
  it('is parted into silence, arbiter, decision, fencing and start', () => {
    expect(printParts(partsOf(journal))).toBe(
      '4.4 s: silence (failover) 1.6, arbiter 0.3, the cluster’s decision 0.5, fencing 1.5, start 0.4',
    );
  });

  it('begins with the loss that the node was switched off for, even if it was back for a moment meanwhile', () => {
    const again = `80.9 one pacemaker-controld[142]:  notice: Node two state is now member
81.4 one corosync[102]:   [TOTEM ] A processor failed, forming new configuration: token timed out (1500ms), waiting 60ms for consensus.
81.5 one pacemaker-controld[142]:  notice: Node two state is now lost
`;
    const planned = `81.6 one pacemaker-schedulerd[141]:  notice: Actions: Start      web-ip        ( one )
`;
    const text = journal.replace(/^81.575/m, `${again}81.575`).replace(/^81.968/m, `${planned}81.968`);
    expect(partsOf(text)).toEqual(partsOf(journal));
  });

  it('has no part for fencing where nobody was switched off', () => {
    const parts = partsOf(journal.replace('OK (Done)', 'No such device'));
    expect(parts.map(({ kind }) => kind)).toEqual(['silence', 'vote', 'decision', 'start']);
    expect(parts.reduce((sum, { ms }) => sum + ms, 0)).toBe(81_968 - 79_085 + 1500);
  });

  it('is not told where the node was back before the address moved', () => {
    const back = `81.6 one pacemaker-controld[142]:  notice: Node two state is now member
81.7 one pacemaker-schedulerd[141]:  notice: Actions: Migrate    web-ip        ( two -> one )
`;
    expect(partsOf(journal.replace(/^81.968/m, `${back}81.968`))).toEqual([]);
  });

  it('is not told where the node was not lost by its silence', () => {
    expect(partsOf(journal.split('\n').slice(1).join('\n'))).toEqual([]);
  });
});
