/** The variables available to placeholders and conditions in an option's Markdown. The kind's id is one too, as in `## If cache`. */
import { fullMeshEnd, fullMeshLimit } from '../../core/libraries/erlang';
import { quorumDefect } from '../../core/libraries/horde';
import { majority, recommendedVoters } from '../../core/libraries/quorum';
import type { TemplateVariables } from '../shared/prose';
import type { NamedUseCase } from './assessment';
import { missingInfrastructureFor, type Option } from './option';
import type { Answers } from './questions';

/** Whether the processes stop when idle: only those that the next call can restart do. Both the plan and the generated code use this. */
export function stopsWhenIdle(kind: string | undefined, lives: Answers['lives'] = 'on-demand'): boolean {
  return kind === 'entity' && lives === 'on-demand';
}

/**
 * Returns the template variables for a use case, which may be partial: an option's `sentence` passes no kind, and only its assessment
 * passes `module` and `repo`.
 */
export function templateVariablesOf(
  option: Pick<Option, 'on' | 'mostVoters'>,
  { kind, subject = '', module = '', repo = '', answers = {} }: Partial<NamedUseCase>,
): TemplateVariables {
  const { nodes = 3, network, lives } = answers;
  const voters = option.mostVoters === undefined ? recommendedVoters(nodes) : Math.min(option.mostVoters, nodes);
  return {
    subject,
    module,
    repo,
    voters,
    majority: majority(voters),
    minority: voters - majority(voters),
    fullMeshEnd,
    lastHordeWithQuorumDefect: quorumDefect.until,
    oneNode: nodes === 1,
    oneVoter: voters === 1,
    twoVoters: voters === 2,
    fewVoters: voters < 3,
    nonVoters: nodes > voters,
    largeMesh: nodes > fullMeshLimit,
    regions: answers.regions === true,
    noCluster: network === 'none',
    openNetwork: network === 'open',
    noDatabase: missingInfrastructureFor(option, answers).includes('no-database'),
    offline: answers.offline === true,
    sequence: answers.numbering === 'increasing' || answers.numbering === '64-bit',
    snowflake: answers.numbering === '64-bit',
    neverTwice: answers.twice === 'refused',
    heldByJob: answers.held === 'job' || answers.held === 'process',
    stopsWhenIdle: stopsWhenIdle(kind, lives),
    outage: answers.outage === true,
    ordered: answers.ordered === true,
    alwaysRunning: lives === 'always',
    pinned: lives === 'pinned',
    ...(kind && { [kind]: true }),
  };
}
