import { callSiteOf } from '../../analysis/calls/call-graph';
import { entryPointsOf, lifetimeOf } from '../../analysis/processes/entry-points';
import { definitionOf, dependenciesOf } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { fileCopyFunctions } from '../../libraries/ets';
import type { Rule } from '../../lint/rule';
import { clusterEvidenceOf, runsMultipleInstances } from '../../project/evidence';

export default {
  id: 'upload-on-one-node',
  summary: "An upload is stored in one node's static files.",
  category: 'availability',
  designKind: 'files',
  isAboutLocalStore: true,
  severity: 'info',
  strict: true,
  whyNoEdit: 'The cure is a matter of design: the files must move to object storage, or to a volume that all nodes share.',
  triggers: { calls: fileCopyFunctions, pattern: /["/]static["/]/ },

  *check(file, { project }) {
    if (!project || !(clusterEvidenceOf(project) === 'signs' || runsMultipleInstances(project))) return;
    for (const call of callsTo(file, fileCopyFunctions)) {
      const [, target] = call.args;
      if (!target || !isInStaticDirectory(file, target) || !entryPointsOf(project.code, callSiteOf(file, call)).some(lifetimeOf)) continue;
      yield {
        range: call.callee,
        message:
          'Upload stored on local disk: other nodes cannot serve the file, and the next deploy loses it. Use object storage, or a volume that all nodes share.',
      };
    }
  },
} satisfies Rule;

/** Whether the file path is built with a literal `static` directory, and no part of it is configurable or conditional. */
function isInStaticDirectory(file: FileFacts, path: Expr): boolean {
  const parts = [...dependenciesOf(file, path)].flatMap((part) => [...dependenciesOf(file, definitionOf(file, part))]);
  const values = parts.map((part) => evaluate(file, part));
  if (values.some((value) => value.kind === 'either' || (value.kind === 'unknown' && (value.source || value.fallback)))) return false;
  return values.some(
    (value) => value.kind === 'text' && value.parts.some((part) => typeof part === 'string' && /(?:^|\/)static(?:\/|$)/.test(part)),
  );
}
