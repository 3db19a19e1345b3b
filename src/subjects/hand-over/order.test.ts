import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const python = startPython(
  `import inspect, json, sys
sys.dont_write_bytecode = True
sys.path[:0] = sys.argv[1:]
from hand_over_simulator import explore
from relais.hand_over import action, order, steps
`,
  path.join(import.meta.dirname, '../../../test/support'),
);

const withDefect = `texts = {module: inspect.getsource(module) for module in (steps, order)}
assert any(given[0] in text for text in texts.values())
for module, text in texts.items():
    exec(text.replace(*given), vars(module))
print(json.dumps(explore(range(20))))`;

describe.skipIf(!hasPython)('the order of a hand-over', { timeout: 120_000 }, () => {
  it('holds with a power cut, a killed or frozen process, lost messages or a failed command after each step', async () => {
    const { runs, ...found } = (await python('print(json.dumps(explore(range(20))))', null)) as { runs: number };
    expect(found).toEqual({});
    expect(runs).toBeGreaterThan(5000);
  });

  it.each([
    ['a part is taken at once', 'is_released(part) and ', '', 'two nodes'],
    ['a missing process counts as a release', 'not node.is_noted_as_sequential() or ', '', 'two nodes'],
    ['a lost node counts as a sequential move', ' or not node.is_peer_member()', '', 'two nodes'],
    ['the old node does not record the mode', 'node.note_mode()', 'pass', 'two nodes'],
    ['a sequential move is expected to wait', 'node.is_noted_as_sequential()', 'False', 'needless recovery'],
    [
      'silence counts as a release',
      'raise Failed("the other node gives no answer")',
      'self.heard = Message(is_done=True, is_ready=True)',
      'two nodes',
    ],
    ['a program that does not stop counts as released', ', fail_if_exclusive)', ')', 'two nodes'],
    ['parts do not wait for their users', 'is_unused(part, parts, done), note', 'True, note', /in use|opens early/],
    ['parts do not wait for their needs', ' and has_needs(part, done)', '', 'taken before its needs'],
    ['a failed move counts as a split', 'not is_half_moved and node.is_a', 'node.is_a', 'no release'],
    ['a node without quorum releases nothing', 'node.load().is_cut_off', 'False', 'no release'],
    ['the address comes before the gates', 'node.pause_sites()', 'True', 'gate opens early'],
    ['all gates open together', 'resume_sites(taken)', 'resume_sites(steps.heard.parts)', 'gate opens early'],
    [
      'visitors come while the new node still applies rows',
      'until - self.node.now()))',
      'until - self.node.now())); step == "take" and on_end(part, True)',
      'old rows',
    ],
    ['no gate opens', 'steps.node.resume_sites(taken)', 'pass', 'gate stays closed'],
    ['the old node is silent too soon', 'lambda: steps.heard.has_address', 'lambda: True', 'nobody has the address'],
    ['the old node still follows its address', 'steps.node.mark_elsewhere(part)', 'pass', 'two watchers'],
    ['writes behind an open gate are forgotten', ' or state.is_arriving', '', 'no release'],
    ['a stale copy is released', 'if part.kind != "gate"], is_a', 'if False], is_a', /before it was taken|for nothing/],
    ['the last step is missing', 'run("finish", node.parts', 'run("finish", []', 'gate stays closed'],
  ])('the simulator finds the defect that %s', async (_, text, defect, violation) => {
    expect(await python(withDefect, [text, defect])).toMatchObject({ violation: expect.stringMatching(violation) });
  });

  it('ends a stop before the node would be fenced, even if every command hangs', async () => {
    const longestS = await python(
      `from relais.hand_over.machine import GRACE_S
limits = [steps.LIMITS_S[step] + GRACE_S for step in ("check", "prepare", "release", "finish")]
# Visitors, a program, its data and the route wait for each other, in two steps.
late = 2 * 3 * (steps.LEAST_S + GRACE_S)
print(sum(limits) + late + action.PATIENCE * steps.USUAL_TIMEOUT_S)`,
      null,
    );
    // Pacemaker's own tools get 5 s for each of four questions.
    expect(longestS).toBeLessThan(300 - 20);
  });
});
