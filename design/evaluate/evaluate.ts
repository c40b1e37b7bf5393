/** Builds a decision's full evaluation from the options' Markdown, the answers, the project and the generated code. */
import { fullMeshLimit } from '../../core/libraries/erlang';
import type { GeneratedCode, ProjectFacts } from '../code/types';
import type { Assessment, NamedUseCase } from '../decide/assessment';
import { limitTextOf } from '../decide/code-limits';
import { rivalIn, selectedOptionOf, useCaseOf } from '../decide/decide';
import type { OptionId } from '../decide/ids';
import { kinds } from '../decide/kinds/index';
import type { Option } from '../decide/option';
import { inferredAnswerSourcesOf } from '../decide/project';
import { amountOf, type NumericQuestionId, thousandsFormat } from '../decide/questions';
import { optionFor, rank } from '../decide/rank';
import type { Decision, Recommendation } from '../decide/types';
import type { LabelledText } from '../shared/labelled';
import { algorithmsFor } from './algorithms';
import { describeClusterSetup } from './cluster';
import { consistencyFitText, consistencyModels } from './consistency';
import { capLabel } from './guarantee';
import { configurationOf, exampleCallsOf, generatedTests } from './listings';
import { commonMistakes, debuggingOf, stagingTests } from './operating';
import { quorumOf, voterFailures } from './quorum';
import { currentStateOf, fewerNodesText, requirementsOf } from './requirements';
import type { Evaluation } from './types';

/** The selected option, with its use case and assessment. */
export interface EvaluationSubject {
  readonly use: NamedUseCase;
  readonly recommended: Recommendation;
  readonly selected: Recommendation;
  readonly option: Option;
  readonly assessment: Assessment;
}

/** Collects the selected option, its use case and its assessment. Throws if the decision has no kind yet. */
export function subjectOf(decision: Decision, code: GeneratedCode): EvaluationSubject {
  const { situation, recommended } = decision;
  const [known, selected] = [useCaseOf(situation), selectedOptionOf(decision)];
  if (!known || !recommended || !selected) throw new Error('A decision without a kind has no evaluation.');
  const use: NamedUseCase = { ...known, module: code.module, repo: code.repo };
  const option = optionFor(kinds[use.kind], selected.option as OptionId, use.answers);
  return { use, recommended, selected, option, assessment: option.assessment(use) };
}

/** Evaluates the selected option, whose code is `code`. */
export function evaluate(decision: Decision, code: GeneratedCode, project: ProjectFacts): Evaluation {
  const { situation, others } = decision;
  const { use, recommended, selected, option, assessment } = subjectOf(decision, code);
  const optionOf = (id: string) => optionFor(kinds[use.kind], id as OptionId, use.answers);
  const { guarantee } = selected;
  const quorum = quorumOf(assessment);
  const app = project.app ?? situation.app ?? 'my_app';
  const options = [recommended, ...others].map(({ option: id, name, score, why, guarantee: own, ruledOut }) => {
    const { pros, cons } = optionOf(id).assessment(use);
    return { option: id, name, score, why, guarantee: own, ...(ruledOut && { ruledOut }), pros, cons };
  });
  const operations = exampleCallsOf(code);
  const machine = code.files.some(({ path }) => path.endsWith('/machine.ex'));
  return {
    option: selected.option,
    currentState: currentStateOf(project, code.module),
    requirements: requirementsOf(use, situation, inferredAnswerSourcesOf(situation, project), fewerNodesText(use, situation, project)),
    options,
    rationale: rationaleOf(use, decision, selected),
    algorithms: algorithmsFor(use, options),
    consistency: consistencyModels(guarantee),
    design: toLabelledTexts({
      'State machine': machine
        ? `\`${code.module}\` holds the rules, and \`${code.module}.Machine\` applies each command once.`
        : undefined,
      Reads: assessment.reads,
      Writes: assessment.writes,
    }),
    quorum,
    failures: [...voterFailures(quorum), ...assessment.failures],
    partitionHandling: toLabelledTexts({
      Strategy: `${capLabel(guarantee)}. ${guarantee.partitionCost}`,
      'Split brain': assessment.splitBrain,
      Detection: assessment.detection,
      Clocks: assessment.clocks,
    }),
    cluster: describeClusterSetup(use, selected.option, option, project),
    plan: {
      implementation: [...manualModuleStep(code, assessment), ...selected.steps, ...assessment.migration],
      testing: [
        ...generatedTests(code).map(({ command, what }) => `Run ${command}. ${what}`),
        ...assessment.testing,
        ...(assessment.staging ? [assessment.staging] : stagingTests(option, guarantee, use.answers.nodes)),
      ],
      monitoring: assessment.monitoring,
      rollback: assessment.rollback,
    },
    losses: assessment.losses,
    limit: limitTextOf(use, selected.option as OptionId, option),
    gotchas: [...selected.watch, ...commonMistakes(option, guarantee, assessment, quorum)],
    debugging: debuggingOf(option, assessment, quorum, app),
    configuration: configurationOf(code, app),
    ...(operations && { operations }),
    references: selected.references,
  };
}

/** Explains how the option meets the requirement, its drawbacks, and how it compares with its rival. */
function rationaleOf(use: NamedUseCase, decision: Decision, selected: Recommendation): readonly string[] {
  const ranked = rank(use).find(({ option }) => option === selected.option);
  const { guarantee } = selected;
  const rival = rivalIn(decision);
  return [
    `${consistencyFitText(use, guarantee)} ${guarantee.scope}`,
    ...(ranked
      ? [ranked.reason, ...ranked.drawbacks.map((drawback) => `${ranked.ruledOut ? 'Unmet requirement' : 'Drawback'}: ${drawback}`)]
      : []),
    ...withinLimitsSentences(optionFor(kinds[use.kind], selected.option as OptionId, use.answers), use),
    ...(rival
      ? [
          `It scores ${selected.score} of 10. The ${decision.chosen ? 'recommendation' : 'runner-up'} is ${rival.name}, with ${rival.score}: ${rival.why}`,
        ]
      : []),
  ];
}

/** Returns a sentence that compares the loads with the option's limits, or nothing if any limit is exceeded. */
function withinLimitsSentences({ most = {}, connected }: Option, { answers }: NamedUseCase): readonly string[] {
  const loads = (Object.keys(most) as NumericQuestionId[]).flatMap((id) => {
    const [value, limit = 0] = [answers[id], most[id]?.[0]];
    return value === undefined
      ? []
      : [{ id, value, limit: id === 'nodes' && connected === 'trusted' ? Math.min(limit, fullMeshLimit) : limit }];
  });
  if (loads.length === 0 || loads.some(({ value, limit }) => value > limit)) return [];
  const within = loads.map(({ id, value, limit }) => `${amountOf(id, value)} (up to about ${thousandsFormat.format(limit)})`);
  return [`The scale is within the limits that Netsplit assumes for it: ${within.join(', ')}.`];
}

/** Returns a "write it yourself" step if the assessment mentions a module that is not generated. */
function manualModuleStep({ files, module, none }: GeneratedCode, assessment: Assessment): readonly string[] {
  if (files.length > 0 || none === undefined || !JSON.stringify(assessment).includes(module)) return [];
  return [`Write \`${module}\` yourself: the functions, limits and log messages in this evaluation describe what it must do.`];
}

function toLabelledTexts(texts: Readonly<Record<string, string | undefined>>): readonly LabelledText[] {
  return Object.entries(texts).flatMap(([label, text]) => (text === undefined ? [] : [{ label, text }]));
}
