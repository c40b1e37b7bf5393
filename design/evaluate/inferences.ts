/** Says where the decision rests on an answer that was read from the project's files, and may be wrong. */
import type { ProjectFacts } from '../code/types';
import { bestRecommendationFor, isGoodFit, selectedOptionOf, useCaseOf } from '../decide/decide';
import type { Option } from '../decide/option';
import { inferredAnswerSourcesOf } from '../decide/project';
import { clauseOf, type QuestionId } from '../decide/questions';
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
  return [...rulingOut, ...(isInDoubt ? [idle] : [])];
}
