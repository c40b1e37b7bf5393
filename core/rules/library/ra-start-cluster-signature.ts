import { codeAround } from '../../analysis/summaries/project-code';
import { patternsMatching } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, parentOf } from '../../elixir/facts';
import { type Call, isAtom, tupleItems } from '../../elixir/ir';
import { findingsForVersion } from '../../lint/coverage';
import { noEdit } from '../../lint/edits/attempt';
import { insertAt } from '../../lint/edits/basic';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isDependencyOlderThan, isUnreleased } from '../../project/project';
import { contains } from '../../text/positions';
import { callsWithoutSystem, isMachineConfig } from './analysis/known-mistakes';
import { bareMembersIn, callsWithServerId } from './analysis/ra-members';
import { serverIdsFix, systemArgumentSuggestions } from './edits/ra-system';

export default {
  id: 'ra-start-cluster-signature',
  summary: 'A `:ra` call lacks the system argument, has node names as members, or has its result matched against the wrong tuple.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a plain call, and for server ids a name that is an atom and in scope there.',
  triggers: {
    calls: [
      ':ra.start_cluster',
      ':ra.start_or_restart_cluster',
      ':ra.start_server',
      ':ra.restart_server',
      ':ra.stop_server',
      ':ra.force_delete_server',
      ':ra.leave_and_terminate',
      ...callsWithServerId,
    ],
  },

  check: (file, context) => findingsForVersion(context.project, 'ra', findingsIn(file, context)),
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  if (isDependencyOlderThan(context.project, 'ra', '2') || isUnreleased(context.project, 'ra')) return;
  for (const { call, since } of callsWithoutSystem(file, context)) yield missingSystemFinding(file, call, since, context);
  for (const bare of bareMembersIn(file, context.project)) {
    const fix = serverIdsFix(file, bare);
    const message = bare.isSingle
      ? 'Node name as a server id: it does not address the `:ra` server on that node. Pass `{name, node}`.'
      : 'Node names as members: `:ra` takes them for names of local processes, so nothing is replicated. Pass `{name, node}` server ids.';
    yield { range: bare.members.range, message, ...(fix && { fix }) };
  }
  for (const call of callsTo(file, [':ra.start_cluster/4', ':ra.start_or_restart_cluster/4', ':ra.start_or_restart_cluster/5'])) {
    if (!isMachineConfig(file, call.args[1])) yield* checkResultTupleSize(file, call);
  }
}

function missingSystemFinding(file: FileFacts, call: Call, since: number, { project }: Context): Finding {
  const defect = `Missing system argument: since \`:ra\` ${since}.0, \`${call.name}\` raises without it.`;
  if (codeAround(file, project).mayCall(':ra_system.start'))
    return {
      range: call.callee,
      message: `${defect} Pass the name of the system that the project starts as the first argument.`,
      whyNoEdit: () => noEdit('The project starts a `:ra` system of its own, and only you know which system this call is for.'),
    };
  // The form of `start_cluster` that takes a system has no timeout argument.
  const timed = call.name === 'start_cluster' && call.args.length === 4;
  const edits = call.parens && !call.piped && !timed ? [insertAt(call.parens.start, ':default, ')] : [];
  return {
    range: call.callee,
    message: `${defect} Pass \`:default\` as the first argument${timed ? ', and remove the timeout' : ''}.`,
    ...(edits.length > 0 && { fix: { title: 'Pass the default system', edits } }),
    suggestions: () => [...systemArgumentSuggestions(file, call, timed, edits.length > 0)],
  };
}

function* checkResultTupleSize(file: FileFacts, call: Call): Iterable<Finding> {
  // Check only patterns within the call's parent: one further away may be meant for another branch's value.
  const parent = parentOf(file, call);
  const patterns = patternsMatching(file, call);
  for (const pattern of patterns.filter(({ range }) => parent && contains(parent.range, range))) {
    const [tag, started] = tupleItems(pattern, 2);
    if (!isAtom(tag, 'ok') || !started) continue;
    yield {
      range: pattern.range,
      message: `Pattern never matches: \`:ra.${call.name}\` returns \`{:ok, started, not_started}\`. Match three elements.`,
      fix: { title: 'Match three elements', edits: [insertAt(started.range.end, ', _not_started')] },
    };
  }
}
