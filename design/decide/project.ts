/** What the files of a project answer, so that nobody is asked. */
import { packageOf } from '../../core/libraries/functions';
import type { Service } from './questions';
import type { Situation } from './types';

const services: readonly Service[] = ['postgres', 'store', 'redis', 'etcd', 'kafka'];

/** SQLite is a file on one node, and no database that nodes share. */
const servers = { PostgreSQL: ['postgres'], MySQL: ['mysql'], 'SQL Server': ['mysql'], SQLite: [] } as const;

/** The situation that mix.exs and the manifests tell: the names of the packages, the application, and how many nodes there are. */
export function situationOf(project: {
  readonly dependencies: Iterable<string>;
  readonly app?: string;
  readonly nodes?: number;
  readonly database?: Database;
  readonly namedByAddress?: boolean;
}): Situation {
  const packages = [...project.dependencies].flatMap((name) => packageOf(name) ?? []);
  const listed = services.filter((one) => packages.some(({ service }) => service === one));
  const runs = project.database === undefined ? listed : [...servers[project.database], ...listed.filter((one) => one !== 'postgres')];
  return {
    ...(project.app !== undefined && { app: project.app }),
    // An application without a driver has no database. An umbrella's root has no `app`, and its drivers are elsewhere.
    ...(runs.length > 0 ? { runs } : project.app !== undefined && { runs: ['none'] }),
    ...(project.nodes !== undefined && { nodes: project.nodes }),
    ...(packages.some(({ discovery }) => discovery) && { network: 'private' }),
    ...(project.namedByAddress && { disks: false }),
  };
}

export type Database = 'PostgreSQL' | 'MySQL' | 'SQLite' | 'SQL Server';
