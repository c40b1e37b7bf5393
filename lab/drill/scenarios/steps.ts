/** The script of a drill file: its own faults, calls and assertions. */
import { ScriptSession } from '../script/session';
import type { Scenario } from './scenario';

export const steps: Scenario = {
  seconds: 10,
  async run(stage) {
    const { script, invariants, expressions, calls } = stage.history.drill;
    if (!script) throw new Error('The drill has no script.');
    const session = new ScriptSession(stage, script);
    if ((await session.run()) !== 'finished') return stage.abandon();
    await session.faults.finish();
    // A script may legitimately end without a leader or quorum, so check recovery only if the drill reads something afterwards.
    if (stage.isDamaged || !(expressions.observe || expressions.put || calls || invariants.some(({ kind }) => kind === 'eventually')))
      return;
    await session.faults.recover();
    await stage.settle();
  },
};
