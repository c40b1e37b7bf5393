/** The next step after a drill. */
import { command, isFor, quotedOption } from '../../../core/lab/advice';
import { isLocalStateDrill, isLocalStateRule } from '../../../core/lab/two-nodes';
import { joinWithAnd } from '../../../core/text/words';
import { createPathFormatter } from '../files/shown-paths';
import {
  blockedAdvice,
  formatCommand,
  formatProjectCommand,
  type NextStepContext,
  rerunAdvice,
  stoppedAdvice,
  verifyAdvice,
  withCoverageAdvice,
} from '../lab/next-command';
import { abbreviateList } from '../lab/summary';
import type { Report } from '../output/report';
import { drillFindingsOf, firstStopReason, type JudgedDrill, usesPhoenix } from './findings';

const scenarioVerbs = { cut: 'cut', kill: 'kill', freeze: 'freeze', rolling: 'redeploy' } as const;

export function nextStep(report: Report, drills: readonly JudgedDrill[], ending: NextStepContext): string {
  const { parsed, root, host } = ending;
  const shown = createPathFormatter(host.cwd, root);
  const results = drills.map(({ result }) => result);
  const again = parsed.has('render') ? 'After your fix, run the drill again.' : rerunAdvice(ending);
  const hasFile = results.some(({ drill }) => drill.place);
  const findings = drillFindingsOf(report);
  const causes = findings.flatMap(({ finding }) => finding.failure.possibleCauses ?? []);
  const isLocalState =
    results.some(({ drill, status }) => status === 'failed' && isLocalStateDrill(drill.name)) ||
    causes.some(({ rule }) => isLocalStateRule(rule));
  const verify = parsed.has('render') ? again : verifyAdvice(ending, hasFile, isLocalState);
  const cause = causes.find(({ hasEdit }) => hasEdit)?.place;
  if (findings.length > 0 && parsed.has('finding') && !parsed.has('save'))
    return 'Add `--save` to keep this drill: after your fix, there is no finding to draft it from.';
  if (cause && isFor('assistant')) return `${command('check')} has an edit for the possible cause. ${verify}`;
  if (cause)
    return `${formatCommand(['check', '--apply-suggestion', `${shown(cause.path)}:${cause.line}`], host.env)} edits the possible cause. ${verify}`;
  if (findings.length > 0) return verify;
  const stop = firstStopReason(drills);
  if (stop) return stoppedAdvice(stop.why);
  if (drills.some(wasBlocked) || (ending.isBlocked && results.some(({ status }) => status === 'inconclusive'))) return blockedAdvice();
  if (results.some(({ status }) => status === 'inconclusive')) return `Remove what made it inconclusive. ${again}`;
  if (results.every(({ status }) => status === 'not-run'))
    return parsed.has('shard') ? 'Without `--shard`, all drills run.' : `Choose another ${quotedOption('scenario')}.`;
  const leader = results.find(({ splitRead }) => splitRead)?.splitRead;
  if (leader) return `${formatProjectCommand(ending, 'drill', '--scenario', 'cut', '--at-most-one', leader)} fails on the two leaders.`;
  const idle = drills.find(({ result }) => result.status === 'survived');
  if (idle) {
    const byHand = `create state with ${quotedOption('setup')}, and read it with ${quotedOption('observe')}.`;
    if (usesPhoenix(root))
      return `${formatProjectCommand(ending, 'drill', '--from-tests')} serves the requests of your tests from two nodes. Or ${byHand}`;
    return `${idle.history.explored ? `Add a function with ${quotedOption('explore-with')}` : `Add ${quotedOption('explore')} to find calls`}. Or ${byHand}`;
  }
  const unscripted = results.filter(({ drill }) => !drill.script);
  const tried = [...new Set(unscripted.flatMap(({ drill }) => drill.scenarios))];
  const untried = Object.entries(scenarioVerbs).flatMap(([name, verb]) => (tried.some((each) => each === name) ? [] : verb));
  if (tried.length > 0 && untried.length > 0 && !tried.includes('deploy') && !parsed.has('shard')) {
    const files = parsed.has('scenario')
      ? []
      : [...new Set(unscripted.flatMap(({ drill }) => (drill.place ? shown(drill.place.path) : [])))];
    return `Only ${joinWithAnd(tried)} ran: remove ${files.length > 0 ? `\`scenarios\` from ${abbreviateList(files, 2)}` : quotedOption('scenario')} to ${joinWithAnd(untried)} too.`;
  }
  if (results.every(({ drill }) => !drill.expressions.observe && !drill.consistency && !drill.calls && !drill.script))
    return `No state was compared: add ${quotedOption('explore')}, or ${quotedOption('write')} and ${quotedOption('observe')}.`;
  const ranOnce = results.some(({ drill }) => drill.repeat === 1);
  return withCoverageAdvice(ranOnce ? `${quotedOption('repeat', 5)} looks for failures that depend on timing` : '');
}

/** Whether a scenario is inconclusive after the fence blocked something that an option can allow. */
const wasBlocked = ({ history, result }: JudgedDrill): boolean =>
  result.scenarios.some(({ status }) => status === 'inconclusive') &&
  history.clusters.some(({ events }) => events.some((event) => event.type === 'fence' && (event.host || event.program || event.folder)));
