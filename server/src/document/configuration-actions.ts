/** The actions that write to `.netsplit.json`. */
import type { LintFinding } from '../../../core/lint/linter';
import { joinWithAnd } from '../../../core/text/words';
import { configurationEdits } from '../../../core/workspace/configuration-edit';
import { configurationName } from '../../../core/workspace/configurations';
import type { LintedFile } from '../../../core/workspace/linting';
import { folderOf, nameOf, placeIn } from '../../../core/workspace/places';
import { type ConfigurationChange, configureCommand } from '../../../core/workspace/protocol';
import { rulesBehind } from '../../../core/workspace/same-defect';
import type { FileSettings } from '../../../core/workspace/workspace';
import type { ClientSupport } from '../protocol/client-capabilities';
import { uriOf } from '../protocol/uris';
import type { Action } from './actions';

/**
 * Returns an action that sets `"cluster": true`, if a finding was downgraded because no cluster was detected. If the edit cannot be made,
 * the title tells the user what to set.
 */
export function declareCluster(findings: readonly LintFinding[], settings: FileSettings, support: ClientSupport): Action | undefined {
  const lowered = findings.filter(({ loweredFrom }) => loweredFrom !== undefined);
  if (lowered.length === 0 || settings.root === undefined) return undefined;
  const severity = lowered.some(({ loweredFrom }) => loweredFrom === 'error') ? 'an error' : 'a warning';
  const effect = commandOrEditFor({ cluster: true }, settings, support);
  const scope = widerScopeOf(settings);
  const title = effect
    ? `Declare a cluster ${scope ? `for ${scope} ` : ''}to make this ${severity}`
    : `Declare a cluster: set "cluster": true in ${configurationName}`;
  return { title, kind: 'fix', findings: lowered, ...effect };
}

export function disableForProject(findings: readonly LintFinding[], linted: LintedFile, support: ClientSupport): readonly Action[] {
  return [...new Map(findings.map((finding) => [finding.rule.id, finding])).values()].flatMap((finding): readonly Action[] => {
    const ids = rulesBehind(finding, linted);
    const effect = commandOrEditFor({ disable: ids }, linted.settings, support);
    return effect
      ? [
          {
            title: `Disable ${joinWithAnd(ids)} for ${widerScopeOf(linted.settings) ?? 'this project'}`,
            kind: 'fix',
            findings: [finding],
            ...effect,
          },
        ]
      : [];
  });
}

/** Names the folder of a configuration that is not the project's own, since other projects may share it. */
function widerScopeOf({ root, configuration }: FileSettings): string | undefined {
  const folder = configuration && folderOf(configuration.file);
  return folder === undefined || folder === root ? undefined : `the whole folder ${nameOf(folder)}`;
}

/**
 * Returns the command or edit that makes the change, or undefined if neither is possible. Targets the configuration in effect, even one
 * above the project, because a new file would shadow its settings.
 */
function commandOrEditFor(
  change: ConfigurationChange,
  { root, configuration }: FileSettings,
  { options, documentChanges, createsFiles }: ClientSupport,
): Pick<Action, 'command' | 'elsewhere'> | undefined {
  const file = configuration?.file ?? (root && placeIn(root, configurationName));
  if (!file || configuration?.unreadable || configuration?.errors.length) return undefined;
  if (options.commands?.includes(configureCommand))
    return { command: { name: 'configure', configure: { uri: uriOf(file).toString(), change } } };
  if (!configuration && !(documentChanges && createsFiles)) return undefined;
  const edits = configurationEdits(configuration?.text ?? '', change);
  return edits && { elsewhere: { file, text: configuration?.text, edits } };
}
