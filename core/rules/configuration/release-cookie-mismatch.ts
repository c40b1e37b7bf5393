import type { Rule } from '../../lint/rule';
import { application, release } from './analysis/formation-examples';
import { formationFindings } from './analysis/formation-findings';

const id = 'release-cookie-mismatch';

export default {
  id,
  summary: 'The nodes of a cluster do not get the same cookie.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Nodes with different cookies reject each other, and only the node that is called logs \`Invalid challenge reply\`. This is reported for:

    - A cookie that starts with \`-\` or \`+\`. The VM reads it as a flag, and either does not boot or falls back to \`~/.erlang.cookie\`, which each container generates for itself.
    - A cookie that \`env.sh.eex\` generates at each start.
    - Two services of one cluster with different cookies.

    Without \`RELEASE_COOKIE\`, each \`mix release\` generates its own cookie, so the nodes of two builds reject each other during a rollout. The files cannot
    prove that nothing sets it, so \`netsplit review\` lists this as something to check.`,
  references: [
    'https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-environment-variables',
    'https://github.com/bitwalker/distillery/issues/59',
  ],
  examples: [
    {
      title: 'A new cookie at each start',
      path: 'rel/env.sh.eex',
      project: {
        ...release,
        ...application,
        'config/runtime.exs': 'config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Gossip]]',
      },
      bad: `
        export RELEASE_COOKIE="$(openssl rand -hex 32)"
        #      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^`,
      good: `
        export RELEASE_COOKIE="$(cat /run/secrets/cookie)"`,
      suggested: [
        `
          export RELEASE_COOKIE="\${RELEASE_COOKIE:?}"`,
      ],
    },
  ],
  triggers: { words: ['cookie', 'Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_COOKIE', 'setcookie'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
