/** Runs selected rules on demand, for knowledge base entries and investigations. */

import { URI } from 'vscode-uri';
import { factsOfRule } from '../../../core/lint/evidence';
import { textOf } from '../../../core/workspace/files';
import { nameOf, pathWithin } from '../../../core/workspace/places';
import type { Evidence, EvidenceParams } from '../../../core/workspace/protocol';
import { factsOfFinding } from '../../../doctor/evidence';
import { createLintService, type LintServiceOptions } from '../document/linting';
import { normalizedPathOf } from '../protocol/uris';

export interface EvidenceOptions {
  /** The session's linting options. Only its `rules` can be requested. */
  readonly linting: Omit<LintServiceOptions, 'onLate' | 'named'>;
  /** Lists the Elixir files and deployment manifests below these folders, as URIs. */
  filesBelow(folders: readonly string[], isCancelled: () => boolean): Promise<{ readonly uris: readonly string[] }>;
}

/** More findings than this would make the resulting report too long to read. */
const maxEvidenceFindings = 200;

/** Creates the handler of `netsplit/evidence`, which lints the files with the requested rules, including strict-only ones. */
export function createEvidenceHandler({ linting, filesBelow }: EvidenceOptions) {
  return async ({ rules: ids, files }: EvidenceParams, isCancelled: () => boolean): Promise<Evidence> => {
    const rules = linting.rules.filter(({ id }) => ids.includes(id));
    const { linterFor, documentSettingsOf } = createLintService({ ...linting, rules, named: true, onLate: () => {} });
    const folders = linting.folders();
    const found: Evidence['findings'][number][] = [];
    for (const uri of rules.length === 0 ? [] : (files ?? (await filesBelow(folders, isCancelled)).uris)) {
      if (isCancelled() || found.length >= maxEvidenceFindings) break;
      const file = normalizedPathOf(URI.parse(uri));
      const lintText = (await linterFor(await documentSettingsOf(uri), true))?.lint;
      const text = lintText && (await textOf(linting.workspace.files, file));
      if (!lintText || text === undefined) continue;
      const { result } = lintText(text);
      const path = folders.map((folder) => pathWithin(folder, file)).find((below) => below !== undefined) ?? nameOf(file);
      for (const finding of result.findings) {
        const { rule, ...rest } = factsOfFinding(finding, path, text);
        found.push({ ...rest, rule: rule.id, uri });
      }
    }
    return { rules: rules.map(factsOfRule), findings: found.slice(0, maxEvidenceFindings) };
  };
}
