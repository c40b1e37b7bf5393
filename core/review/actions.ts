/** The three things to do first. There are fewer where the project gives no reason for more. */

import { fullMeshLimit } from '../libraries/erlang';
import type { Severity } from '../lint/rule';
import { isInProduction } from '../project/environment';
import type { CheckId } from '../project/formation/model';
import { capital, continued } from '../text/words';
import { outgrowsMesh, scaleText } from './answers/clustering';
import { overlayAdvice, type SortedFindings } from './answers/recommendations';
import { hazardsIn, isSplitBrainCause, isTold } from './answers/split-brain';
import { concerning, concernOf } from './concerns';
import type { ReviewedCheck, ReviewedPart, ReviewFacts, ReviewFinding } from './facts';
import { isBenchmark, labelOf, mainPlacesOf } from './labels';
import { placeOf } from './points';
import type { Spot } from './reading';

export interface Action {
  readonly title: string;
  readonly why?: string;
  readonly fix: string;
  /** A drill, or a shell command that settles it. */
  readonly command?: string;
  readonly at: Spot;
  /** Where a rule reports it. */
  readonly rule?: string;
  readonly severity?: Severity;
}

const most = 3;

export const keepsNodesApart = ({ rule }: ReviewFinding): boolean =>
  /^(?:release-(?:with-short|cookie-mismatch)|cluster-looks|invalid-node-name|discovery-finds|ipv6-|libcluster-(?:unknown-strategy|supervisor))/.test(
    rule,
  );

const isAboutData = ({ rule }: ReviewFinding): boolean => /^(?:repo|cache|kv|crdt|ets|mnesia|oban)-/.test(rule);

/** Informational findings that follow from a setting or a single call. Those that depend on how the code is used stay in the evidence. */
const isAboutOperation = ({ rule }: ReviewFinding): boolean =>
  /^(?:grace|endpoint|libcluster|horde|rpc|remote|clock|migration|hash)-/.test(rule);

export function actionsOf(facts: ReviewFacts, { causes, others, minor }: SortedFindings): readonly Action[] {
  const { cluster, checks } = facts;
  const parts = cluster.evidence === 'signs' ? facts.parts : facts.parts.filter(({ consistency }) => consistency === 'lease');
  const untold = parts.filter((part) => !isTold(part, causes));
  const notes = minor.filter(({ severity, inCluster }) => severity === 'info' && !inCluster);
  const ranked = [
    ...causes.slice(0, 1).flatMap(ofFinding),
    ...hazardsIn(causes.length > 0 ? [] : untold).flatMap(ofPart),
    ...others.filter(keepsNodesApart).slice(0, 1).flatMap(ofFinding),
    ...checks.filter(({ id }) => id === 'not-distributed').flatMap(ofCheck),
    ...[...causes, ...others].filter(({ path }) => !isBenchmark(path)).flatMap(ofFinding),
    ...ofMesh(facts),
    ...notes.filter(isSplitBrainCause).flatMap(ofFinding),
    ...ofDiscovery(facts),
    ...concerning(untold.filter(({ consistency }) => consistency !== 'lease'))
      .slice(0, 1)
      .flatMap(ofPart),
    ...notes.filter(isAboutData).flatMap(ofFinding),
    ...concerning(untold).flatMap(ofPart),
    ...notes.filter(isAboutOperation).flatMap(ofFinding),
    ...checks.flatMap(ofCheck),
    ...others.flatMap(ofFinding),
  ];
  const keys = ranked.map(({ rule, title }) => rule ?? title);
  return ranked.filter(({ rule, title }, index) => keys.indexOf(rule ?? title) === index).slice(0, most);
}

/** At the first separator outside code. */
function splitAt(text: string, separator: string): readonly [string, string?] {
  const at = text.replace(/`[^`]*`/g, (code) => '`'.repeat(code.length)).indexOf(separator);
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + separator.length)];
}

/** A message reads "Defect: consequence. Remedy." */
function ofFinding({ message, rule, severity, unused, isOnlyLogged, ...at }: ReviewFinding): readonly Action[] {
  if (unused || (isOnlyLogged && severity === 'info')) return [];
  const [problem, fix = `See \`netsplit explain ${rule}\`.`] = splitAt(message, '. ');
  const [title, why] = splitAt(problem.replace(/\.$/, ''), ': ');
  return [{ title, ...(why && { why: `${capital(why)}.` }), fix, at: placeOf(at), rule, severity }];
}

function ofPart(part: ReviewedPart): readonly Action[] {
  const [concern, [at]] = [concernOf(part), mainPlacesOf(part)];
  if (!concern || !at) return [];
  const { effect, ...task } = concern;
  return [{ ...task, why: `${labelOf(part)}: ${effect}.`, at }];
}

function ofMesh({ cluster }: ReviewFacts): readonly Action[] {
  if (cluster.evidence !== 'signs' || !cluster.scale || !outgrowsMesh(cluster)) return [];
  const why = `${scaleText(cluster.scale)}, and a full mesh suits up to ${fullMeshLimit}.`;
  return [{ title: 'Reconsider the full mesh', why, fix: overlayAdvice, at: placeOf(cluster.scale) }];
}

function ofDiscovery({ cluster: { evidence, package: itself, topologies, discovery } }: ReviewFacts): readonly Action[] {
  const [first] = topologies;

  if (!first || topologies.some(isInProduction) || evidence !== 'signs' || itself || discovery.length !== 1) return [];
  const fix = 'If `Node.list()` is empty there and you run several nodes, add a topology for production.';
  return [{ title: 'Confirm that the nodes connect in production', why: 'This topology does not apply there.', fix, at: placeOf(first) }];
}

/** The other checks say only that a value was not worked out, which is no reason to act. */
const checkTitles: Readonly<Partial<Record<CheckId, string>>> = {
  'not-distributed': 'Confirm that distribution is on in production',
  'discovery-off': 'If you run several nodes, confirm that discovery is on',
  'cookie-per-build': 'Confirm that the cookie survives a deploy',
  'rbac-missing': 'Confirm that an RBAC role allows discovery',
  'service-not-found': 'Confirm that the Service for discovery exists',
};

function ofCheck({ id, message, confirm, ...at }: ReviewedCheck): readonly Action[] {
  const title = checkTitles[id];
  const fix = id === 'not-distributed' ? message : `Run this in production. If all is well, ${continued(confirm.expect)}`;
  const why = id === 'discovery-off' && { why: 'Without it the nodes do not connect, so broadcasts stay on one node.' };
  return title ? [{ title, ...why, fix, command: confirm.command, at: placeOf(at) }] : [];
}
