import { nodeListingCallBehind } from '../../analysis/nodes/visible-nodes';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import type { Place } from '../../text/positions';
import { callsInProject, initialMembersIn, isScriptOrTestPath, serverStartFunctions } from './analysis/ra';
import { findStartWithoutRestart, joinedSoloClustersIn } from './analysis/ra-boot';
import { dataDirSuggestions } from './edits/ra-startup';

/** Functions that start or recover Raft members on this node. */
const memberStartFunctions = [':ra_system.start_default', ...serverStartFunctions];

export default {
  id: 'ra-config-durability',
  summary: 'A `:ra` cluster can lose its log, is not recovered after a restart, or is formed separately on each node.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The cure is a matter of design: it changes how the members are named, and how they boot.',
  triggers: { calls: [...memberStartFunctions], manifestWords: ['RELEASE_NODE', 'name'] },

  *check(file, { project }) {
    for (const members of initialMembersIn(file)) {
      const seen = nodeListingCallBehind(file, members);
      if (!seen) continue;
      yield {
        range: members.range,
        severity: 'info',
        message:
          'Raft members taken from the connected nodes: nodes that boot separately form separate clusters. Read a fixed member list from the configuration.',
        ...(seen.range.start < members.range.start && { related: [{ message: 'The connected nodes are read here.', range: seen.range }] }),
      };
    }
    if (!project || isScriptOrTestPath(file.path)) return;
    yield* checkBoot(file, project);
    if (!callsInProject(project, memberStartFunctions).some(({ path }) => path < file.path)) yield* checkMissingDataDir(file, project);
  },

  *checkProject(project) {
    const named = usesRa(project) ? findIpBasedNodeName(project) : undefined;
    const [start] = named ? callsInProject(project, memberStartFunctions) : [];
    if (!named || !start || !maySetDataDir(project)) return;
    yield {
      path: named.path,
      range: named.range,
      message:
        'Unstable node name: `:ra` stores its log under the node name, which contains an IP address, so a member that moves starts empty. Use a stable host name.',
      related: [{ message: 'A `:ra` member is started here.', ...start }],
    };
  },
} satisfies Rule;

function* checkBoot(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  for (const { start, join } of joinedSoloClustersIn(file, project)) {
    yield {
      range: start.range,
      message:
        'One `:ra` cluster per node: each elects itself, and `:ra.add_member` cannot merge their logs. Form one cluster with all members, or add only empty servers.',
      related: [{ message: 'A member is added here.', ...join }],
    };
  }
  const start = findStartWithoutRestart(file, project);
  if (!start) return;
  yield {
    range: start.callee,
    message: `\`:ra\` server is never restarted: after a reboot, \`${start.name}\` fails or starts with an empty log. Call \`:ra.restart_server/2\` first.`,
  };
}

function usesRa({ dependencies }: ProjectFacts): boolean {
  const dependency = dependencies.get('ra');
  return dependency !== undefined && !dependency.only?.every((environment) => environment === 'test');
}

/** Reports a missing `data_dir` at the file's first call that starts a member. */
function* checkMissingDataDir(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  const [first] = callsTo(file, memberStartFunctions);
  if (!first || !usesRa(project) || !isDeployed(project) || maySetDataDir(project)) return;
  yield {
    range: first.callee,
    about: 'the data directory',
    message:
      'Missing `data_dir`: `:ra` writes its log to the working directory, and a new container or release loses it. Set `data_dir` to a path on a persistent volume.',
    suggestions: () => dataDirSuggestions(project),
  };
}

/** Whether anything may set `data_dir`: the config, a start argument, a release setting, or Khepri, which embeds `:ra`. */
function maySetDataDir(project: ProjectFacts): boolean {
  const isForRa = project.config.some(({ app }) => app === 'ra') || project.code.filesWith(['data_dir', /:ra(?:_system)?\b/]).length > 0;
  if (isForRa && project.code.names('data_dir')) return true;
  if (['start_in', 'khepri'].some(project.code.names) || project.code.mayCall(':ra.start_in')) return true;
  return project.dependencies.has('khepri') || project.release.some(({ name, value }) => /\bra\b|data_dir/.test(`${name} ${value}`));
}

function isDeployed(project: ProjectFacts): boolean {
  if (project.release.length > 0 || project.replicas.length > 0) return true;
  return project.config.some(({ path }) => /^config\/(?:runtime|prod|releases)\.exs$/.test(path));
}

function findIpBasedNodeName(project: ProjectFacts): Place | undefined {
  return project.release.find(
    ({ name, value }) =>
      /^(?:RELEASE_NODE|-name)$/.test(name) && /@[^@]*(?:\b|_)(?:POD_?|HOST_?|CONTAINER_?|PRIVATE_)?IPV?[46]?\b|hostname -[iI]/.test(value),
  );
}
