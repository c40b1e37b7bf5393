import { groupBy } from '../../elixir/facts';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { ProjectFinding, Rule } from '../../lint/rule';
import { launchesOf } from '../../project/formation/launch';
import { isManifest } from '../../project/manifests';
import type { OwnContainer } from '../../project/platforms/containers';
import { type GracePeriod, gracePeriodOf } from '../../project/platforms/lifecycle';
import type { ProjectFacts } from '../../project/project';
import { isProductionNode } from '../../project/shutdown';
import { type Drain, drainsOf, isRetried } from './analysis/drains';
import { suggestLongerGracePeriod } from './edits/grace-period';

export default {
  id: 'grace-period-too-short',
  summary: 'The platform kills a stopping node before its jobs or requests have drained.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit changes only a setting that is written as a plain value, or adds one to a plain block of this file.',
  triggers: { manifestWords: ['containers', 'image', 'services', 'app', 'http_service', 'kill_timeout', 'terminationGracePeriodSeconds'] },

  *check() {},

  *checkProject(project) {
    const containers = [...new Set(launchesOf(project).flatMap(({ container }) => container ?? []))].filter(isProductionNode);
    const production = containers.filter(({ environment }) => !/stag|qa|uat|preprod|sandbox|demo|review/.test(environment));
    const deployments = groupBy(
      production.length > 0 ? production : containers,
      ({ platform, environment }) => `${platform} ${environment}`,
    );
    const drains = deployments.size > 0 ? drainsOf(project) : [];
    const byPlace = new Map<string, ProjectFinding>();
    for (const deployment of deployments.values()) {
      const workloads = deployment.map((container) => ({ container, grace: gracePeriodOf(container, project.deploymentFiles) }));
      for (const { container, grace } of workloads) {
        const own = drains.filter((drain) =>
          containersToCheck(
            drain,
            workloads.filter((each) => mayRun(project, each.container, drain)),
          ).includes(container),
        );
        const finding = grace && findingOf(project, container, grace, own);
        const place = finding && `${finding.path} ${finding.range.start}`;
        if (finding && place && !byPlace.has(place)) byPlace.set(place, finding);
      }
    }
    for (const same of groupBy([...byPlace.values()], (finding) => (finding.cause ? `${finding.path} ${finding.cause}` : finding)).values())
      yield* same.map((finding) => withEditsOfAll(finding, same));
  },
} satisfies Rule;

/** Extends a finding's suggestion to all workloads of its file that lack the same setting. */
function withEditsOfAll(finding: ProjectFinding, all: readonly ProjectFinding[]): ProjectFinding {
  const suggestions = () => {
    const edits = all.flatMap((each) => each.suggestions?.()[0]?.edits ?? []);
    // Workloads of one image share the edit that adds `exec`.
    const distinct = [...new Map(edits.map((edit) => [`${edit.path} ${edit.range.start}`, edit])).values()];
    return (finding.suggestions?.() ?? []).map((own) => ({ ...own, edits: distinct }));
  };
  return { ...finding, suggestions };
}

interface Workload {
  readonly container: OwnContainer;
  readonly grace: GracePeriod | undefined;
}

/** Whether a release of the container may include the library that drains. */
const mayRun = (project: ProjectFacts, container: OwnContainer, drain: Drain): boolean =>
  launchesOf(project).some((launch) => launch.container === container && !launch.release?.foreignDependencies?.includes(drain.package));

const secondsAfterPreStop = ({ seconds, sleep }: GracePeriod): number => Math.max(0, seconds - (sleep?.seconds ?? 0));

/**
 * Returns the containers to check against the drain. Workloads of one release often have roles (web, worker), guessed from their names. If
 * the names do not help and one workload has enough time, assumes that it does the work and returns none.
 */
function containersToCheck(drain: Drain, workloads: readonly Workload[]): readonly OwnContainer[] {
  const isForJobs = ({ container }: Workload): boolean => /worker|job|oban|queue|background/i.test(container.names.join());
  const named = workloads.filter((each) => isForJobs(each) === (drain.of === 'jobs'));
  if (named.length > 0 && named.length < workloads.length) return named.map(({ container }) => container);
  const hasTime = workloads.length > 1 && workloads.some(({ grace }) => !grace || secondsAfterPreStop(grace) >= drain.seconds);
  return hasTime ? [] : workloads.map(({ container }) => container);
}

/** Time for the rest of the application to stop. A shorter drain timeout is assumed not to be meant to wait for anything. */
const shutdownMarginSeconds = 5;

function findingOf(
  project: ProjectFacts,
  container: OwnContainer,
  grace: GracePeriod,
  drains: readonly Drain[],
): ProjectFinding | undefined {
  const { interrupt, sleep, value, key } = grace;
  const left = secondsAfterPreStop(grace);
  const cut = drains.filter(({ seconds }) => seconds > left || (interrupt && seconds >= shutdownMarginSeconds));
  const isLost = (each: Drain): boolean => each.place !== undefined && !isRetried(project, each);
  const drain = cut.find(isLost) ?? cut.find(({ place }) => place) ?? cut[0];
  const place = interrupt?.place ?? grace.place;
  if (!drain || !isManifest(place.path)) return undefined;
  // Whether the deployment defeats its own grace period: SIGINT halts the node at once, or the `preStop` sleep uses all of it.
  const isGraceDefeated = interrupt ? grace.seconds > shutdownMarginSeconds : sleep !== undefined && left === 0;
  // Jobs and requests drain one after the other.
  const longest = [...groupBy(drains, ({ of }) => of).values()].map(([first]) => first).filter((each) => each?.place || each === drain);
  const needed = Math.ceil(longest.reduce((sum, each) => sum + (each?.seconds ?? 0), (sleep?.seconds ?? 0) + shutdownMarginSeconds));
  const seconds = Math.min(
    Math.max(needed, ...cut.map((each) => Math.ceil(each.seconds) + (sleep?.seconds ?? 0))),
    grace.limit ?? Infinity,
  );
  const advice = seconds < drain.seconds ? `Fly.io waits at most ${seconds} s.` : `${value ? 'Raise' : 'Set'} \`${key}\`.`;
  return {
    ...place,
    ...(!value && { cause: key }),
    ...(!isLost(drain) &&
      !isGraceDefeated && { severity: 'info', strict: !drain.place && !value && !sleep && !interrupt && drain.of === 'requests' }),
    message: interrupt
      ? `No graceful shutdown: Fly.io sends SIGINT, which halts the node at once, so every deploy cuts off running ${drain.of}. Set \`kill_signal = "SIGTERM"\`.`
      : `Grace period too short: ${drain.name} waits ${drain.seconds} s${drain.place ? '' : ' by default'}, but the node is killed ${left} s after SIGTERM, cutting off ${drain.of}. ${advice}`,
    related: [
      ...cut.flatMap(({ place, of, seconds }) => (place ? { message: `The node waits up to ${seconds} s for its ${of}.`, ...place } : [])),
      ...(sleep
        ? [{ message: `The \`preStop\` hook uses ${sleep.seconds} s of the grace period.`, path: sleep.path, range: sleep.range }]
        : []),
    ],
    ...offering(() =>
      seconds < drain.seconds
        ? noEdit('The platform allows no grace period as long as this wait, so the wait itself must become shorter.', drain.place)
        : suggestLongerGracePeriod(project, container, grace, seconds, place.path),
    ),
  };
}
