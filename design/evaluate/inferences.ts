/** Says where the decision rests on an answer that was inferred, from the project's files or from another answer, and may be wrong. */
import { joinWithAnd } from '../../core/text/words';
import type { ProjectFacts } from '../code/types';
import { bestRecommendationFor, isGoodFit, selectedOptionOf, useCaseOf } from '../decide/decide';
import { kinds } from '../decide/kinds/index';
import type { Option } from '../decide/option';
import { inferredAnswerSourcesOf, statelessWorkloadOf } from '../decide/project';
import { answersOf, clauseOf, type QuestionId } from '../decide/questions';
import { optionFor, rank } from '../decide/rank';
import type { Decision } from '../decide/types';

/** `option` is the selected one. */
export function inferencesOf(decision: Decision, option: Option, project: ProjectFacts): readonly string[] {
  const { situation, recommended, others } = decision;
  const sources = Object.entries(inferredAnswerSourcesOf(situation, project)) as [QuestionId, string][];
  const rulingOut = sources.flatMap(([id, source]) => {
    const without = useCaseOf({ ...situation, [id]: undefined });
    const winner = without && bestRecommendationFor(without);
    const isRuledOut = [recommended, ...others].some((one) => one?.option === winner?.option && one?.ruledOut);
    if (!winner || !isGoodFit(winner) || !isRuledOut) return [];
    const verdict = winner.option === selectedOptionOf(decision)?.option ? 'is ruled out' : 'would have won, but is ruled out';
    return `“${winner.name}” ${verdict}: ${clauseOf(id, situation[id])} (from ${source}). If that is wrong, answer \`${id}\`.`;
  });
  const isInDoubt = project.idleByAddress && option.decides === 'majority' && situation.disks === undefined;
  const idle = `No file turns on ${project.idleByAddress}. If a secret does, node names change with each deploy, and members need stable ones.`;
  const workload = option.decides === 'majority' && answersOf(situation).disks === undefined && statelessWorkloadOf(project);
  const move = `${workload}. This design needs stable names and disks, and assumes that you move it to a StatefulSet.`;
  return [...reversalOf(decision, option), ...rulingOut, ...(isInDoubt ? [idle] : []), ...(workload ? [move] : [])];
}

/** Questions that do not ask about durability, but whose answer can move the data from a disk into memory. */
const reversingQuestions: readonly QuestionId[] = ['offline', 'partition', 'twice', 'regions', 'lives', 'alone'];

/** Names the answers without which the data would be saved, unless the user has said whether it must survive. */
function reversalOf({ situation, chosen, nothingFits }: Decision, { keeps }: Option): readonly string[] {
  const given = answersOf(situation);
  if (chosen || nothingFits || given.survives !== undefined || (keeps !== 'memory' && keeps !== 'copies')) return [];
  const isSavedWithout = (ids: readonly QuestionId[]) => {
    const use = useCaseOf({ ...situation, ...Object.fromEntries(ids.map((id) => [id, undefined])) });
    return use !== undefined && (use.answers.survives ?? optionFor(kinds[use.kind], rank(use)[0].option, use.answers).keeps === 'disk');
  };
  const answered = reversingQuestions.filter((id) => given[id] !== undefined);
  if (isSavedWithout([]) || !isSavedWithout(answered)) return [];
  const sufficient = answered.filter((id) => !isSavedWithout(answered.filter((other) => other !== id)));
  const causes = (sufficient.length > 0 ? sufficient : answered).map((id) => clauseOf(id, given[id]));
  return [`Because ${joinWithAnd(causes)}, this design ranks above one that saves the data. That assumes that a deploy may lose it.`];
}
