/**
 * The severity policy, shared by the editor and CI.
 *
 * 1. A rule's level comes from the last matching override, else `rules`, else the profile. Without an override, no rule runs in tests, and
 *    only error rules run in scripts, which are started manually on one node.
 * 2. A severity that the user has set applies to every finding of the rule.
 * 3. Otherwise a finding has its own severity, or its rule's.
 * 4. An error or warning is lowered to `info` if production does not compile the code, or its configuration excludes it.
 * 5. An `onlyInCluster` error or warning is lowered to `info` if there is no sign of a cluster. The `"cluster"` setting decides this. If
 *    it is unset, the signs are the project's dependencies, code and release files, and the file's own calls to `Node`, `:rpc`, `:erpc`,
 *    `:global`, `:pg` and `:ra`, unless the deployment runs one instance. Packages and files outside a project count as clustered.
 *    Leader election implies a cluster, so its rules are not `onlyInCluster`.
 *
 * Nothing else lowers a finding. In particular, uncalled functions are reported as usual: code is written before it is called.
 */

import { worksOnOneNode } from '../analysis/nodes/one-node-calls';
import { roleOf } from '../analysis/sources/file-role';
import { codeAround } from '../analysis/summaries/project-code';
import { type FileFacts, onceFor } from '../elixir/facts';
import { tagOf } from '../elixir/ir';
import { distributionModules } from '../libraries/functions';
import { clusterEvidenceOf, hasUnreachableNode, runsSingleInstance } from '../project/evidence';
import { exclusionOf } from '../project/production';
import type { ProjectFacts } from '../project/project';
import { type Configuration, type Level, overrideOf } from './configuration';
import type { Finding, RelatedPlace, Rule, Severity } from './rule';

/** The severity of a rule for a file; `path` is relative to the configuration file's directory, with `/`. */
export function levelOf(configuration: Configuration, rule: Rule, path: string): Level {
  const override = overrideOf(configuration, rule, path);
  if (override) return override;
  const role = roleOf(path);
  if (role === 'test' || (role === 'script' && rule.severity !== 'error')) return 'off';
  return configuration.rules.get(rule.id) ?? (rule.strict && configuration.profile !== 'strict' ? 'off' : rule.severity);
}

/** Whether the severity of a rule for a file is the user's, not the rule's own. */
export function isConfigured(configuration: Configuration, rule: Rule, path: string): boolean {
  return configuration.rules.has(rule.id) || overrideOf(configuration, rule, path) !== undefined;
}

/** The inputs that determine the severity of a rule's findings in one file. */
export interface SeverityContext {
  readonly level: Severity;
  readonly isConfigured: boolean;
  /** The configuration's `"cluster"` setting. */
  readonly cluster: boolean | undefined;
  readonly project: ProjectFacts | undefined;
  readonly file: FileFacts;
}

export interface FindingWithSeverity extends Finding {
  readonly severity: Severity;
  /** The original severity, if it was lowered because there is no sign of a cluster. */
  readonly loweredFrom?: Severity;
}

const maxMessageLength = 160;

/** Returns the finding with its effective severity, and an explanation if that was lowered. */
export function assignSeverity(finding: Finding, rule: Rule, circumstances: SeverityContext): FindingWithSeverity {
  const { level } = circumstances;
  if (circumstances.isConfigured) return { ...finding, severity: level };
  const severity = finding.severity ?? level;
  if (severity !== 'error' && severity !== 'warning') return { ...finding, severity };
  const { project, file } = circumstances;
  const excluded = exclusionOf(codeAround(file, project), project, { path: file.path, range: finding.range });
  if (excluded) {
    const { why: message, path, range } = excluded;
    return lowerToInfo(finding, { message, range, ...(path !== file.path && { path }) });
  }
  if (!(finding.onlyInCluster ?? rule.onlyInCluster) || mayRunInCluster(circumstances)) return { ...finding, severity };
  const message = `In a cluster this is ${severity === 'error' ? 'an error' : 'a warning'}.`;
  return { ...lowerToInfo(finding, { message, range: finding.range }), loweredFrom: severity };
}

/**
 * Lowers a finding to `info`. The reason is appended to the message if it fits. It becomes a related place if it does not fit, or has its
 * own location.
 */
function lowerToInfo(finding: Finding, reason: RelatedPlace): FindingWithSeverity {
  const message = `${finding.message} ${reason.message}`;
  const fits = message.length <= maxMessageLength;
  const isRelated = !fits || reason.range !== finding.range;
  return { ...finding, severity: 'info', ...(fits && { message }), ...(isRelated && { related: [...(finding.related ?? []), reason] }) };
}

function mayRunInCluster({ cluster, project, file }: SeverityContext): boolean {
  return cluster ?? (!project || clusterEvidenceOf(project) !== 'none' || fileIndicatesCluster(file, project));
}

/**
 * Whether the file itself indicates a cluster. `{:global, name}` also works on one node, so it counts only if no deployment file shows how
 * the project runs.
 */
function fileIndicatesCluster(file: FileFacts, project: ProjectFacts): boolean {
  return (
    (!runsSingleInstance(project) && callsDistribution(file)) ||
    (project.replicas.length === 0 && !hasUnreachableNode(project) && hasGlobalName(file))
  );
}

const callsDistribution = onceFor((file: FileFacts): boolean =>
  file.exprs.some(
    (e) =>
      e.kind === 'call' &&
      (distributionModules.has(e.module ?? '') ? !worksOnOneNode(file, e) : e.module === ':erlang' && e.name === 'nodes'),
  ),
);

const hasGlobalName = onceFor((file: FileFacts): boolean =>
  file.exprs.some((e) => e.kind === 'tuple' && e.items.length === 2 && tagOf(e) === 'global'),
);
