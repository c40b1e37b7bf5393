import { definitionOf } from '../../analysis/values/data-flow';
import { optionsIn } from '../../analysis/values/evaluation/evaluate';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import { type Call, callsBelow, tupleItems } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { traceClusterName } from '../../project/usage/cluster-names';
import { contains } from '../../text/positions';
import { sharesRequester } from './analysis/requesters';
import { requesterFix } from './edits/requester';

export default {
  id: 'global-lock-shared-requester',
  summary: 'A `:global` lock uses the same requester for every caller.',
  category: 'consistency',
  designKind: 'lock',
  severity: 'error',
  fixable: 'unsafe',
  whyNoEdit: 'The edit covers only a `:global.trans` without a retry limit, whose lock id has no other use.',
  triggers: { calls: [':global.trans', ':global.set_lock'] },

  *check(file, { project }) {
    for (const call of callsTo(file, [':global.trans', ':global.set_lock'])) {
      const [id] = call.args;
      const pair = id && definitionOf(file, id);
      if (!id || pair?.kind !== 'tuple' || !sharesRequester(file, call, project?.code)) continue;
      const requester = pair.items[1];
      if (!requester) continue;
      const isHere = contains(id.range, pair.range);
      const fix = requesterFix(file, call, pair, project);
      yield {
        range: isHere ? requester.range : id.range,
        cause: textOf(file, pair.range),
        silencedBy: startsSingleton(file, call)
          ? { message: 'The start under this lock takes a unique name.', range: call.callee }
          : undefined,
        message:
          'No mutual exclusion: all callers share one requester, so they can all hold this `:global` lock at once. ' +
          'Use `{resource, self()}` as the lock id.',
        // Lower the severity for a non-constant requester, since it is less certain that callers share it.
        ...(!comesOnlyFrom(file, requester, 'constant') && { severity: 'warning' }),
        ...(!isHere && { related: [{ message: 'The requester in this lock id is the same for every caller.', range: requester.range }] }),
        ...(fix && ('edits' in fix ? { fix } : { whyNoEdit: () => fix })),
      };
    }
  },
} satisfies Rule;

/** Whether the lock guards the start of a process under a cluster-wide name, which is unique even without the lock. */
function startsSingleton(file: FileFacts, { args: [, work] }: Call): boolean {
  // Ignore `Task.start_link`: it takes no name, and starts the standby when the name is already taken.
  const calls = work?.kind === 'fn' ? callsBelow(work).filter((e) => e.module !== 'Task' || e.name !== 'start_link') : [];
  const starts = calls.filter((e) => e.name === 'start_link' || (calls.length === 1 && hasAnyEffect(e, 'starts child')));
  return starts.length > 0 && starts.every((start) => hasClusterName(file, start));
}

function hasClusterName(file: FileFacts, { args }: Call): boolean {
  const last = args.at(-1);
  // If the last argument is a child spec `{module, options}`, unwrap the options.
  const options = last && (tupleItems(definitionOf(file, last), 2)[1] ?? last);
  const name = options && optionsIn(file, options).get('name');
  return name !== undefined && traceClusterName(file, name)?.isConditional === false;
}
