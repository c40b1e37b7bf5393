/** Derives causes from the probe's output, and merges them with those from logs. */
import type { Formation } from '../../core/project/formation/model';
import { mask } from '../../core/text/mask';
import type { Likelihood, NodeView, Observation } from '../diagnosis';
import type { Present } from '../log/log-line';
import { hostOf } from '../log/node-names';
import { compareSuspects, likelihoods, type Suspect } from '../log/suspects';
import { clockSigns } from './clocks';
import { areLinked, type Cluster, clusterOf, linksOf, reaches } from './cluster';
import { formationSigns } from './formation';
import { globalSigns } from './global';
import { limitSigns } from './limits';
import { linkSigns } from './links';
import { mnesiaSigns } from './mnesia';
import { ProbeOutputError } from './output';
import { raSigns } from './ra';
import { reachSigns } from './reach';
import type { Report } from './report';
import { settingSigns } from './settings';
import { groupBy, type Sign } from './sign';
import { stallSigns } from './stalls';
import { openQuestions, viewsOf } from './views';

export interface ProbeDiagnosis {
  readonly suspects: readonly Suspect[];
  readonly unknown: readonly string[];
  readonly nodes: readonly NodeView[];
  readonly cluster: Cluster;
  readonly present: Present;
}

/** Throws a `ProbeOutputError` if no node of the application is in the reports. */
export function diagnoseReports(reports: readonly Report[], formation?: Formation): ProbeDiagnosis {
  const cluster = clusterOf(reports);
  const signs = [
    ...limitSigns(cluster),
    ...stallSigns(cluster),
    ...linkSigns(cluster),
    ...reachSigns(cluster),
    ...settingSigns(cluster),
    ...clockSigns(cluster),
    ...raSigns(cluster),
    ...mnesiaSigns(cluster),
    ...globalSigns(cluster),
    ...(formation ? formationSigns(cluster, formation) : []),
  ];
  if (cluster.members.length === 0 && signs.length === 0) {
    throw new ProbeOutputError(
      'The probe reached no node of the application. Without a terminal, a remote shell may run it on its own node: use `bin/APP rpc` instead.',
    );
  }
  const groups = [...groupBy(signs, ({ cause }) => cause)];
  return {
    // A negative order ranks these before equally likely causes from logs, because the probe shows the current state.
    suspects: groups.map(([id, all], index) => suspectOf(id, oddFirst(all, cluster), index - groups.length)),
    unknown: openQuestions(cluster, formation).map(mask),
    nodes: viewsOf(cluster),
    cluster,
    present: {
      names: cluster.names,
      areLinked: (a, b) => areLinked(cluster, a, b),
      reaches: (from, to) => reaches(cluster.member(from), to),
    },
  };
}

/** Sorts clues so that the node with the fewest connections comes first, because the confirming command targets the first one. */
function oddFirst(signs: readonly Sign[], cluster: Cluster): readonly Sign[] {
  const links = new Map([...groupBy(signs, ({ peer }) => peer).keys()].map((peer) => [peer, linksOf(cluster, peer)]));
  const rank = ({ peer = '' }: Sign) => links.get(peer) ?? cluster.names.length;
  return [...signs].sort((a, b) => rank(a) - rank(b));
}

const mostEvidence = 5;

/** The evidence limit for the probe and for the logs, each, when both show a cause. */
const mostOfEach = 3;

const strongest = (all: readonly { readonly likelihood: Likelihood }[]): Likelihood =>
  likelihoods.find((level) => all.some(({ likelihood }) => likelihood === level)) ?? 'possible';

function suspectOf(id: string, signs: readonly Sign[], order: number): Suspect {
  const likelihood = strongest(signs);
  const shown = [...new Map(signs.filter((sign) => sign.likelihood === likelihood).map((sign) => [sign.text, sign])).values()];
  const evidence = shown.slice(0, mostEvidence).map(({ text, place }): Observation => ({ text: mask(text), ...(place && { place }) }));
  if (shown.length > mostEvidence) evidence.push({ text: `The probe shows ${shown.length - mostEvidence} more of this kind.` });
  const peer = shown.find((sign) => sign.peer !== undefined)?.peer;
  const { server, setting, process: registered } = shown[0] ?? {};
  const placeholders = {
    ...(peer !== undefined && { PEER: peer, HOST: hostOf(peer) }),
    ...(server !== undefined && { RA_NAME: server }),
    ...(registered !== undefined && { PROCESS: registered }),
    ...(setting !== undefined && { SETTING: setting }),
  };
  return { id, likelihood, order, evidence, placeholders };
}

/** Merges suspects from the probe and the logs. A cause found by both combines their evidence, and ranks higher. */
export function joinSuspects(probed: readonly Suspect[], logged: readonly Suspect[]): readonly Suspect[] {
  return [...groupBy([...probed, ...logged], ({ id }) => id)].map(([id, same]) => {
    const sorted = [...same].sort(compareSuspects);
    const telling = sorted.filter(({ likelihood }) => likelihood !== 'possible' || strongest(same) === 'possible');
    return {
      id,
      likelihood: strongest(same),
      order: (sorted[0]?.order ?? 0) - (same.length > 1 ? probed.length : 0),
      evidence: telling.flatMap(({ evidence }) => (telling.length > 1 ? evidence.slice(0, mostOfEach) : evidence)),
      placeholders: Object.assign({}, ...sorted.map(({ placeholders }) => placeholders).reverse()),
    };
  });
}
