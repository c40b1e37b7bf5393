import { codeAround } from '../../analysis/summaries/project-code';
import { utilityModules } from '../../analysis/summaries/summary';
import { calledFunction } from '../../analysis/values/data-flow';
import { type FileFacts, firstFound } from '../../elixir/facts';
import { offering } from '../../lint/edits/attempt';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { guardOfClaim, guardOfRole } from './analysis/guarded-elections';
import { type GuardScope, guardAmong, guardFlow, runsSelector } from './analysis/guards';
import { isRunByProcess } from './analysis/runners';
import { findStepDown, guardedClaimsWithoutStepDown, stopsProcess } from './analysis/step-downs';
import { stepDownSuggestions } from './edits/takeover';

export default {
  id: 'leader-never-steps-down',
  summary: 'A leader checks for a quorum when it takes over, but keeps leading after it has lost the quorum.',
  category: 'partition-tolerance',
  designKind: 'leader',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a `GenServer` that runs once on every node, and whose takeover only stores a role that a timer can clear.',
  triggers: {
    parts: ['lead', 'master', 'primary', 'coordinator', 'standby', 'failover'],
    pattern: /quor(?:um|ate)|majority|Node\.(?:list|ping)|:erlang\.nodes|multi_?call|rpc\.call/,
  },

  *check(file, { project }) {
    const scope: GuardScope = { file, code: codeAround(file, project) };
    // Locks and leases count as guards here, because they end a leadership by themselves.
    const locks: GuardScope = { ...scope, except: ['quorum check'] };
    for (const module of file.modules) {
      const gates = guardedClaimsWithoutStepDown(file, module);
      const [first] = gates;
      if (!first) continue;
      const resignation = findStepDown(file, module, gates);
      const isRun = gates.some(({ check, claim }) => [check, claim].some((e) => isRunByProcess(scope.code, file, e)));
      yield {
        silencedBy: resignation
          ? { message: 'The leader can step down here.', range: resignation.range }
          : (guardOfClaim(locks, first.claim) ?? guardOfRole(locks, module) ?? findExternalGuard(scope, [module.name, 'this node'])),
        ...(!resignation && findExternalGuard(scope, ['some process']) && { severity: 'info' }),
        ...(!isRun && { severity: 'hint' }),
        range: first.check.range,
        message:
          'Leader never steps down: the quorum is checked only at takeover, so a cut-off leader goes on beside the new one. Count replies on a timer, too.',
        related: [
          { message: 'This node makes itself the leader.', range: first.claim.range },
          ...(isRun
            ? []
            : [
                {
                  message: 'No process or timer is known to run this election, so nothing shows how long a node leads.',
                  range: first.check.range,
                },
              ]),
        ],
        ...offering(() => stepDownSuggestions(file, gates, project)),
      };
    }
  },
} satisfies Rule;

/** Finds a guard in another file that decides whether one of the `wanted` targets is stopped or called. */
function findExternalGuard(scope: GuardScope, wanted: readonly string[]): RelatedPlace | undefined {
  const actions = scope.code
    .gather([/quor(?:um|ate)|majority|Node\.list/], stopsAndModuleCallsIn)
    .filter(({ path }) => path !== scope.file.path);
  const watching = actions.filter(({ targets }) => targets.some((target) => wanted.includes(target)));
  const quorums: GuardScope = { ...scope, except: ['lock', '`:global` lock', 'conditional write', 'name registration'] };
  return firstFound(watching, ({ path, id }) => guardAmong(quorums, guardFlow.at(scope.code, path, id, runsSelector)));
}

const stopsAndModuleCallsIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => {
    if (e.kind !== 'call' || calledFunction(file, e)) return [];
    const named = e.args.slice(0, 2).flatMap((arg) => (arg.kind === 'alias' ? arg.name : []));
    const modules = [...named, ...(e.module === undefined || utilityModules.has(e.module) ? [] : [e.module])];
    const stopped = /^(?:System|Application|:init|:application)$/.test(e.module ?? '') || e.name === 'halt' ? 'this node' : 'some process';
    return stopsProcess(e) || modules.length > 0
      ? { path: file.path, targets: stopsProcess(e) ? [...modules, stopped] : modules, id: e.id }
      : [];
  });
