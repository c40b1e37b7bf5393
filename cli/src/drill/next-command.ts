/** The next-step advice that ends a drill's terminal report. It is not sent as an event, so editors never show it. */
import { joinWithAnd } from '../../../core/text/words';
import { createPathFormatter } from '../files/shown-paths';
import { blockedAdvice, namesAllowFlag } from '../lab/blocked';
import { formatCommand, formatProjectCommand, type NextStepContext, rerunAdvice, verifyAdvice } from '../lab/next-command';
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
  const verify = parsed.has('render') ? again : verifyAdvice(ending, hasFile);
  const findings = drillFindingsOf(report);
  const cause = findings.flatMap(({ finding }) => finding.failure.possibleCauses ?? []).find(({ hasEdit }) => hasEdit)?.place;
  if (findings.length > 0 && parsed.has('finding') && !parsed.has('save'))
    return 'Add `--save` to keep this drill: after your fix, there is no finding to draft it from.';
  if (cause)
    return `${formatCommand(['check', '--apply-suggestion', `${shown(cause.path)}:${cause.line}`], host.env)} edits the possible cause. ${verify}`;
  if (findings.length > 0) return verify;
  const stop = firstStopReason(drills);
  if (stop) return stop.why === 'time-budget' ? 'Raise `--time-budget` to run the rest.' : 'Run it again for the rest.';
  if (results.some(({ scenarios }) => scenarios.some(({ reason }) => namesAllowFlag(reason)))) return blockedAdvice;
  if (results.some(({ status }) => status === 'inconclusive')) return `Remove what made it inconclusive. ${again}`;
  if (results.every(({ status }) => status === 'not-run'))
    return parsed.has('shard') ? 'Without `--shard`, all drills run.' : 'Choose another `--scenario`.';
  const leader = results.find(({ splitRead }) => splitRead)?.splitRead;
  if (leader) return `${formatProjectCommand(ending, 'drill', '--scenario', 'cut', '--at-most-one', leader)} fails on the two leaders.`;
  const idle = drills.find(({ result }) => result.status === 'survived');
  if (idle) {
    const byHand = 'create state with `--setup`, and read it with `--observe`.';
    if (usesPhoenix(root))
      return `${formatProjectCommand(ending, 'drill', '--from-tests')} serves the requests of your tests from two nodes. Or ${byHand}`;
    return `${idle.history.explored ? 'Add a function with `--explore-with`' : 'Add `--explore` to find calls'}. Or ${byHand}`;
  }
  const unscripted = results.filter(({ drill }) => !drill.script);
  const tried = [...new Set(unscripted.flatMap(({ drill }) => drill.scenarios))];
  const untried = Object.entries(scenarioVerbs).flatMap(([name, verb]) => (tried.some((each) => each === name) ? [] : verb));
  if (tried.length > 0 && untried.length > 0 && !tried.includes('deploy') && !parsed.has('shard')) {
    const files = parsed.has('scenario')
      ? []
      : [...new Set(unscripted.flatMap(({ drill }) => (drill.place ? shown(drill.place.path) : [])))];
    return `Only ${joinWithAnd(tried)} ran: remove ${files.length > 0 ? `\`scenarios\` from ${abbreviateList(files, 2)}` : '`--scenario`'} to ${joinWithAnd(untried)} too.`;
  }
  if (results.every(({ drill }) => !drill.expressions.observe && !drill.consistency && !drill.calls && !drill.script))
    return 'No state was compared: add `--explore`, or `--write` and `--observe`.';
  return `${results.some(({ drill }) => drill.repeat === 1) ? '`--repeat 5` looks for failures that depend on timing; ' : ''}\`--verbose\` says what a pass covers.`;
}
