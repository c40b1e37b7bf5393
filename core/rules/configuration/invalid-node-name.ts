import type { Rule } from '../../lint/rule';
import { deployment, release } from './analysis/formation-examples';
import { formationFindings } from './analysis/formation-findings';

const id = 'invalid-node-name';

export default {
  id,
  summary: 'The node name keeps the node from booting, or other nodes from connecting to it.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A release stops at boot with \`Invalid node name!\` or \`Can't set long node name!\` if a part of its name is empty, if the part before the \`@\`
    has a \`.\`, \`/\` or \`:\`, or if a short name has a dot in its host. Other names boot and never connect:

    - A long name whose host has no dot, such as the name of a Compose service. Peers log \`Hostname … is illegal\`.
    - A name with a variable that is not expanded. Kubernetes expands only \`$(NAME)\`, and only variables that are defined above it. Fly.io expands none.
    - One fixed name for every replica.

    A variable counts as empty only if the deployment files show the container's whole environment. If a Secret or a script may set
    it, \`netsplit review\` lists it as something to check.`,
  references: [
    'https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-environment-variables',
    'https://www.erlang.org/doc/system/distributed.html',
  ],
  examples: [
    {
      title: 'The pod has no such variable',
      path: 'rel/env.sh.eex',
      project: { ...release, ...deployment },
      bad: `
        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE="shop@\${MY_POD_IP}"
        #      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^`,
      good: `
        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE="shop@\${POD_IP}"`,
      suggested: [
        `
          export RELEASE_DISTRIBUTION=name
          export RELEASE_NODE="shop@\${POD_IP}"`,
      ],
    },
    {
      title: 'A dot before the `@`',
      path: 'rel/env.sh.eex',
      project: release,
      bad: `
        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE="shop.web@$(hostname -i)"
        #      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^`,
      suggested: [
        `
          export RELEASE_DISTRIBUTION=name
          export RELEASE_NODE="shop_web@$(hostname -i)"`,
      ],
    },
    {
      title: 'The platform is not in the repository',
      path: 'rel/env.sh.eex',
      project: release,
      good: `
        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE="shop@\${MY_POD_IP}"`,
    },
  ],
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE', 'name', 'sname'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
