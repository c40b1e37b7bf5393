import { functionsNamedBy } from '../../analysis/values/known-functions';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { packageOf } from '../../libraries/functions';
import { systems } from '../../libraries/ra';
import { noEdit } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { lacksPackage } from '../../project/missing-packages';
import { type Dependency, isDependencyOlderThan, isUnreleased, type ProjectFacts } from '../../project/project';
import { callsInProject, isScriptOrTestPath, serverStartFunctions } from './analysis/ra';
import { keepRunningSuggestions, startSystemSuggestions } from './edits/ra-startup';

export default {
  id: 'ra-start-without-system',
  summary: 'A `:ra` server is started without the package or a `:ra` system, or `:ra.start/0` restarts the whole application.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit starts only the `:default` system, from a function of a module: another system needs your configuration.',
  triggers: { calls: [...serverStartFunctions, ':ra.start/0'] },

  *check(file, { project }) {
    if (isDependencyOlderThan(project, 'ra', '2') || isUnreleased(project, 'ra')) return;
    for (const call of callsTo(file, [':ra.start/0'])) {
      if (isScriptOrTestPath(file.path)) continue;
      yield {
        range: call.callee,
        message:
          '`:ra.start/0` restarts the `:ra` application, which stops every Raft member on this node. Call `:ra_system.start_default/0` instead.',
        suggestions: () => keepRunningSuggestions(file, call),
      };
    }
    const [first] = callsTo(file, serverStartFunctions);
    if (!first || !project || isScriptOrTestPath(file.path)) return;
    if (lacksRa(project))
      yield {
        range: first.callee,
        about: 'ra',
        severity: 'warning',
        message: `Missing dependency \`ra\`: this call raises, so no Raft member starts. Add \`{:ra, "${packageOf('ra')?.requirement}"}\` to mix.exs.`,
        whyNoEdit: () => noEdit('Whether the project is meant to depend on `:ra` is your decision.'),
      };
    if (startsSystem(project)) return;
    if (callsInProject(project, serverStartFunctions).some(({ path }) => path < file.path)) return;
    yield {
      range: first.callee,
      about: 'the project',
      message: 'No `:ra` system is started in this project, so this server fails to start. Call `:ra_system.start_default/0` first.',
      suggestions: () => startSystemSuggestions(file, first),
    };
  },
} satisfies Rule;

/** The lock file shows what a package depends on. Until it is locked, any package may bring `:ra`, except a discovery library. */
function lacksRa(project: ProjectFacts): boolean {
  const mayBringRa = ({ name, locked }: Dependency) =>
    locked === undefined && !packageOf(name)?.discovery && !project.apps.some((app) => app.name === name);
  return !project.package && lacksPackage(project, 'ra') && ![...project.dependencies.values()].some(mayBringRa);
}

function startsSystem(project: ProjectFacts): boolean {
  if (project.code.names('ra_system') || systems.some((name) => project.code.mayCall(name))) return true;
  return project.code.gather([':ra,'], raStartsPassedByName).length > 0;
}

/** Finds `:ra.start` and `:ra.start_in` passed by name, to run later or on another node. */
const raStartsPassedByName = (file: FileFacts) => file.exprs.flatMap(functionsNamedBy).filter((name) => /^:ra\.start(?:_in)?$/.test(name));
