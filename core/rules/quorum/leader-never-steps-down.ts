import { codeAround } from '../../analysis/summaries/project-code';
import { plain } from '../../analysis/summaries/summary';
import { calledFunction } from '../../analysis/values/data-flow';
import { type FileFacts, firstFound } from '../../elixir/facts';
import type { Related, Rule } from '../../lint/rule';
import { guardOfClaim, guardOfRole } from './analysis/guarded-elections';
import { guardAmong, guards, runs, type Scope } from './analysis/guards';
import { gatesWithoutStepDown, resignationIn, stops } from './analysis/step-downs';
import { stepDownSuggestions } from './edits/takeover';

export default {
  id: 'leader-never-steps-down',
  summary: 'A leader checks for a quorum when it takes over, but keeps leading after it has lost the quorum.',
  category: 'partition-tolerance',
  designKind: 'leader',
  severity: 'warning',
  hasSuggestions: true,
  triggers: {
    parts: ['lead', 'master', 'primary', 'coordinator', 'standby', 'failover'],
    pattern: /quor(?:um|ate)|majority|Node\.(?:list|ping)|:erlang\.nodes|multi_?call|rpc\.call/,
  },

  *check(file, { project }) {
    const scope: Scope = { file, code: codeAround(file, project) };
    // Locks and leases count as guards here, because they end a leadership by themselves.
    const locks: Scope = { ...scope, except: ['quorum check'] };
    for (const module of file.modules) {
      const gates = gatesWithoutStepDown(file, module);
      const [first] = gates;
      if (!first) continue;
      const resignation = resignationIn(file, module, gates);
      yield {
        silencedBy: resignation
          ? { message: 'The leader can step down here.', range: resignation.range }
          : (guardOfClaim(locks, first.claim) ?? guardOfRole(locks, module) ?? watcherOf(scope, [module.name, 'this node'])),
        ...(!resignation && watcherOf(scope, ['some process']) && { severity: 'info' }),
        range: first.check.range,
        message:
          'Leader never steps down: the quorum is checked only at takeover, so a cut-off leader goes on beside the new one. Count replies on a timer, too.',
        related: [{ message: 'This node makes itself the leader.', range: first.claim.range }],
        suggestions: () => stepDownSuggestions(file, gates, project),
      };
    }
  },
} satisfies Rule;

/** Finds a guard in another file that decides whether one of the `wanted` targets is stopped or called. */
function watcherOf(scope: Scope, wanted: readonly string[]): Related | undefined {
  const actions = scope.code.gather([/quor(?:um|ate)|majority|Node\.list/], actionsIn).filter(({ path }) => path !== scope.file.path);
  const watching = actions.filter(({ targets }) => targets.some((target) => wanted.includes(target)));
  const quorums: Scope = { ...scope, except: ['lock', '`:global` lock', 'conditional write', 'name registration'] };
  return firstFound(watching, ({ path, id }) => guardAmong(quorums, guards.at(scope.code, path, id, runs)));
}

const actionsIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => {
    if (e.kind !== 'call' || calledFunction(file, e)) return [];
    const named = e.args.slice(0, 2).flatMap((arg) => (arg.kind === 'alias' ? arg.name : []));
    const modules = [...named, ...(e.module === undefined || plain.has(e.module) ? [] : [e.module])];
    const stopped = /^(?:System|Application|:init|:application)$/.test(e.module ?? '') || e.name === 'halt' ? 'this node' : 'some process';
    return stops(e) || modules.length > 0 ? { path: file.path, targets: stops(e) ? [...modules, stopped] : modules, id: e.id } : [];
  });
