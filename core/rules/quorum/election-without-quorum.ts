import { codeAround } from '../../analysis/summaries/project-code';
import { bodiesOf, calledFunction, exprsRunBy } from '../../analysis/values/data-flow';
import { type FileFacts, type FunctionDef, firstFound, moduleOf, onceFor } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { claimedField, leadershipClaimsIn } from './analysis/claims';
import { visibleCandidatesIn } from './analysis/election';
import { loopbackClusterOf } from './analysis/electorate';
import { guardOfClaim, guardOfRole, guardOfTakeover } from './analysis/guarded-elections';
import { type GuardScope, guardOfStep, guardOfValue } from './analysis/guards';
import { electsByGlobalName, nameRacesIn, uncheckedRegistrationsIn } from './analysis/name-races';
import { takeoversIn } from './analysis/takeovers';
import { nameRaceSuggestions } from './edits/name-race';
import { takeoverSuggestions } from './edits/takeover';

export default {
  id: 'election-without-quorum',
  summary: 'A node makes itself the leader without a quorum when the leader seems to be down.',
  category: 'partition-tolerance',
  designKind: 'leader',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit:
    'The edit needs a plain function, or a `GenServer` that runs once on every node and whose takeover only stores a role that a timer can clear.',
  triggers: {
    parts: ['lead', 'master', 'primary', 'coordinator', 'elect', 'standby', 'failover'],
    // Narrow down `parts`, which alone would match the very common `primary_key` and `select`.
    pattern:
      /(?<![a-z-])(?:leader(?:ship)?|master|coordinator)(?![a-z-])|(?:[:.@]|(?:become|promote|assume|announce|register|set|as|is)_\w{0,30})primary\b|primary(?:_node|\?)?[:)]|\blead\(|:standby\b|:leading\b|Elect(?:or|ion)|Standby|Failover|Leader|Master\b|Coordinator\b/,
  },

  *check(file, { project }) {
    const scope: GuardScope = { file, code: codeAround(file, project) };
    const besides: GuardScope = { ...scope, except: ['name registration', '`:global` lock'] };
    for (const race of nameRacesIn(file)) {
      const { module, registration, claim = registration } = race;
      const isPair = Math.max(...(project?.replicas ?? []).map(({ count }) => count)) === 2;
      yield {
        range: registration.range,
        cause: electionKeyOf(file, claim),
        silencedBy: guardOfClaim(besides, claim) ?? guardOfRole(besides, module) ?? loopbackClusterOf(project),
        message: `Leader elected by a \`:global\` name: each side of a partition registers its own. ${isPair ? 'A majority of two replicas needs both: use a lease, or run three.' : 'Lead only while a majority of all nodes replies, or use consensus.'}`,
        // Two replicas with a custom resolver have chosen to stay available and to reconcile afterwards.
        ...(isPair && registration.args.length > 2 && { severity: 'info' }),
        ...offering(() => nameRaceSuggestions(file, race, project)),
      };
    }
    for (const { registration, claim } of uncheckedRegistrationsIn(file)) {
      yield {
        range: registration.callee,
        cause: electionKeyOf(file, claim),
        silencedBy: guardOfStep({ ...scope, except: ['quorum check'] }, claim),
        message:
          'Leader election ignores its result: of two nodes that register at once, the loser leads too. Lead only if the registration succeeds.',
        related: [{ message: 'This runs whether or not the name was taken.', range: claim.range }],
        whyNoEdit: () => ({ message: 'What the loser of the registration does instead is a matter of design.' }),
      };
    }
    const besidesName: GuardScope = { ...scope, except: ['name registration'] };
    const takeovers = takeoversIn(file);
    for (const takeover of takeovers) {
      const { reason, site, claim } = takeover;
      const isByName = electsByGlobalName(scope.code, file, takeover);
      yield {
        range: reason.range,
        cause: electionKeyOf(file, claim),
        silencedBy: guardOfTakeover(isByName ? besidesName : scope, takeover) ?? loopbackClusterOf(project),
        message:
          'Leader election without a quorum check: a partition can produce two leaders. Require replies from a majority of all nodes, a lease or consensus.',
        related: [{ message: `This node makes itself the leader.${isByName ? ` ${whenEdited}` : ''}`, range: site.range }],
        ...offering(() => takeoverSuggestions(file, takeover, project)),
      };
    }
    if (takeovers.length > 0) return;
    for (const nodes of visibleCandidatesIn(file)) {
      const claims = leadershipClaimsIn(file).filter((claim) => moduleOf(file, claim) === moduleOf(file, nodes));
      yield {
        range: nodes.range,
        silencedBy: guardOfValue(scope, nodes) ?? firstFound(claims, (claim) => guardOfClaim(scope, claim)) ?? loopbackClusterOf(project),
        message:
          'Election among the visible nodes: each side of a partition elects its own leader. Require replies from a majority of all nodes, or use consensus.',
        whyNoEdit: () => ({
          message: 'The module runs its own election protocol, and where that must count a majority is a matter of design.',
        }),
      };
    }
  },
} satisfies Rule;

const whenEdited = 'It gets an edit only in a plain function on every node, where nothing but the `:global` name picks the leader.';

const fieldClaimedBy = (file: FileFacts, code: readonly Expr[]): string =>
  firstFound(exprsRunBy(file, code), (e) => claimedField(file, e))?.key ?? '';

const fieldClaimedByFunction = onceFor((def: FunctionDef, file: FileFacts) => fieldClaimedBy(file, bodiesOf(def)));

/** Returns a key for the claim's election, one per module and role: `db_leader` and `cache_leader` are separate. */
function electionKeyOf(file: FileFacts, claim: Expr): string {
  const helper = claim.kind === 'call' && claim.args.length === 0 ? calledFunction(file, claim) : undefined;
  const key = helper ? fieldClaimedByFunction(helper, file) : fieldClaimedBy(file, [claim]);
  return `${moduleOf(file, claim)?.name} ${/^(?!is_|am_|i_am_|current_)(\w+)_(?:leader|master|primary|coordinator)/.exec(key)?.[1] ?? ''}`;
}
