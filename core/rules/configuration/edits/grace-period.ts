/** Edits to deployment files that give a stopping node time to drain. */

import { insertAt, replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import { editIn, withoutOwnPath } from '../../../lint/edits/lists';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import { launchesOf } from '../../../project/formation/launch';
import type { GracePeriod } from '../../../project/platforms/lifecycle';
import type { Container } from '../../../project/platforms/workload';
import type { ProjectFacts } from '../../../project/project';
import { type LostSignal, lostSignals } from '../../../project/shutdown';
import { indentationAt, type Place } from '../../../text/positions';

export const execEdits = (project: ProjectFacts, { programs }: LostSignal): readonly (SuggestedEdit | undefined)[] =>
  programs.map((program) => program && editIn(project, program.path, () => insertAt(program.range.start, 'exec ')));

/** Raises the grace period to at least `seconds`, and sends SIGTERM in place of SIGINT. */
export function suggestLongerGracePeriod(
  project: ProjectFacts,
  container: Container,
  grace: GracePeriod,
  seconds: number,
  path: string,
): readonly Suggestion[] {
  const { key, value, interrupt } = grace;
  const written = container.service ? `${seconds}s` : `${seconds}`;
  const rewrite = ({ path, range }: Place, to: (old: string) => string | undefined): SuggestedEdit | undefined =>
    editIn(project, path, (text) => {
      const now = to(text.slice(range.start, range.end));
      return now === undefined ? undefined : replace(range, now);
    });
  /** Returns the raised value. In a template expression, only the argument of `default` is changed. */
  const raised = (old: string): string | undefined => {
    if (/^\d[\w.]*$/.test(old)) return /\D/.test(old) ? `${seconds}s` : written;
    return old.includes(`default ${grace.seconds} `) ? old.replace(`default ${grace.seconds} `, `default ${seconds} `) : undefined;
  };
  const isShort = grace.seconds < seconds;
  const added = [...(interrupt && !interrupt.value ? [['kill_signal', '"SIGTERM"']] : []), ...(isShort && !value ? [[key, written]] : [])];
  const edits = [
    ...(interrupt?.value ? [rewrite(interrupt.value, () => 'SIGTERM')] : []),
    ...(isShort && value ? [rewrite(value, raised)] : []),
    ...(added.length > 0 ? [addSettings(project, container, added)] : []),
  ];
  // Also add a missing `exec`: a longer grace period is useless if the node never receives the signal.
  const launches = launchesOf(project).filter((launch) => launch.container === container);
  const paths = [container.place.path, ...launches.map(({ image }) => image?.path)];
  const lost = lostSignals(project.deploymentFiles, launches).filter((each) => paths.includes(each.path));
  edits.push(...lost.slice(0, 1).flatMap((each) => execEdits(project, each)));
  return suggestFix(interrupt ? 'Stop the node with SIGTERM, and let it drain' : 'Raise the grace period', ...withoutOwnPath(path, edits));
}

/** Inserts settings below the app name in `fly.toml`, below a service's name, or above a pod's `containers:`. */
function addSettings(project: ProjectFacts, { pod, service, place }: Container, settings: readonly string[][]): SuggestedEdit | undefined {
  const { path, range } = pod?.spec.keys?.get('containers') ?? place;
  return editIn(project, path, (text) => {
    const lines = settings.map((setting) => setting.join(pod || service ? ': ' : ' = '));
    if (pod) {
      const margin = indentationAt(text, range.start);
      const isKey = text.startsWith(`\n${margin}containers:`, range.start - margin.length - 1);
      return isKey ? insertAt(range.start, `${lines.join()}\n${margin}`) : undefined;
    }
    if (range.end === 0) return insertAt(0, `${lines.join('\n')}\n`);
    const [first = '', ...below] = text.slice(range.end, range.end + 2000).split(/\r?\n/);
    const indentation = service ? /^ +/.exec(below.find((line) => /^[^#]/.test(line.trim())) ?? '')?.[0] : '';
    const opensBlock = /^:(?: +&\S+)?$/.test((first.split('#')[0] ?? '').trimEnd());
    if (indentation === undefined || (service && !opensBlock)) return undefined;
    return insertAt(range.end + first.length, lines.map((line) => `\n${indentation}${line}`).join(''));
  });
}
