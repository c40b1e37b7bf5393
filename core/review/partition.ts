/** What happens to the parts of one kind in a partition, where the project's code decides what is otherwise left to the library. */

import { isBeside } from '../analysis/role';
import type { AtAGlance, PartKind } from '../libraries/part';
import type { ProjectFacts } from '../project/project';
import { conflictResolvers } from '../project/usage/syn';
import type { Item } from './parts';

interface Behaviour {
  readonly partition: PartKind['partition'];
  readonly glance: AtAGlance;
}

/** The behaviour of a kind, in this project. */
export function inPartition({ id, partition, glance }: PartKind, items: readonly Item[], project: ProjectFacts): Behaviour {
  const [majority, minority] = glance;
  const healed = (heal: string, briefly: string): Behaviour => ({
    partition: { ...partition, heal },
    glance: [majority, minority, briefly],
  });
  switch (id) {
    case 'syn': {
      const [resolver] = project.code
        .factsWith(['resolve_registry_conflict'])
        .flatMap((file) => (isBeside(file.path) ? [] : conflictResolvers(file)));
      if (!resolver) break;
      return healed(
        `\`${resolver.module.name}.resolve_registry_conflict/4\` chooses the process that keeps the name. It must also stop the other one.`,
        'The resolver decides',
      );
    }
    case 'global-name': {
      const own = items.filter(({ note }) => note !== undefined).length;
      if (own === 0) break;
      return own === items.length
        ? healed('The resolver above decides which process keeps the name.', 'The resolver decides')
        : healed(
            `The resolver above decides which process keeps the name. For names without a resolver: ${partition.heal}`,
            'The resolver decides, or one is stopped',
          );
    }
    case 'mnesia': {
      if (project.code.names('inconsistent_database')) return healed(partition.heal, 'The handler decides');
      return healed(
        'Both sides keep their own data, and no code here handles `:inconsistent_database`. They stay inconsistent until the nodes of one side are restarted.',
        glance[2],
      );
    }
  }
  return { partition, glance };
}
