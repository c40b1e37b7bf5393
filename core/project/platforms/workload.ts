/** The platform-independent model of a container, and heuristics for picking the containers that run this project. */
import type { Place } from '../../text/positions';
import type { Platform } from '../formation/model';
import { type DocumentNode, entriesAt, entryPlace, itemsAt, nodeAtPath, textAt } from './documents';
import type { UnknownPart, UnreadSource, Variables } from './values';

export interface Container {
  readonly platform: Platform;
  /** The deployment environment, such as `prod`. Containers with the same one run together. */
  readonly environment: string;
  readonly place: Place;
  /** The workload's name, followed by the container's. */
  readonly names: readonly string[];
  readonly image?: string;
  /** Whether the image is built from this project. Absent if the file does not show its source. */
  readonly isBuiltHere?: boolean;
  readonly dockerfile?: string;
  readonly variables: Variables;
  /** A source of further variables that could not be analysed. */
  readonly unread?: UnreadSource;
  readonly replicas?: { readonly min: number; readonly max?: number; readonly place: Place; readonly origin: string };
  /** The override of the image's command. */
  readonly command?: { readonly words: readonly string[]; readonly place: Place };
  /** The override of the image's `ENTRYPOINT`. */
  readonly entrypoint?: { readonly words: readonly string[]; readonly data: DocumentNode };
  readonly hostname: string | UnknownPart;
  /** Directories that outlive the container. */
  readonly volumes: readonly { readonly directory: string; readonly place: Place }[];
  /** The location of a setting that selects a network without multicast. */
  readonly withoutMulticast?: Place;
  readonly pod?: Pod;
  /** Set for an ECS container whose keys are capitalised. */
  readonly isCloudFormation?: true;
  /** The service definition, for a container from a Compose file. */
  readonly service?: DocumentNode;
  /** The Compose files that are started together, the base first. */
  readonly composeFiles?: readonly string[];
  /** Set if the files leave open how Compose is started: with which files, or with which profile. */
  readonly isOpen?: true;
  /** Set for a Compose service that starts only with its profile, beside nodes that start by default. */
  readonly isOptIn?: true;
}

/** The texts of a project's deployment files by path. */
export type TextsByPath = ReadonlyMap<string, string>;

export interface DeclaredVariable {
  readonly name: string;
  /** The location of the name and the value together. */
  readonly place: Place;
  readonly value?: DocumentNode;
  /** The whole list item, which may have a `valueFrom`. */
  readonly item?: DocumentNode;
}

/** Reads environment variables in any of three forms: `- name: X` with `value: y`, `X: y`, or `- X=y`. `text` is the file's source. */
export function variablesIn(data: DocumentNode | undefined, text = ''): readonly DeclaredVariable[] {
  const mapped = entriesAt(data).map(([name, value]) => ({ name, value, place: entryPlace(data?.keys?.get(name), value) }));
  const listed = itemsAt(data).flatMap((item): DeclaredVariable[] => {
    if (item.entries) {
      const [key, value] = [nodeAtPath(item, 'name') ?? nodeAtPath(item, 'Name'), nodeAtPath(item, 'value') ?? nodeAtPath(item, 'Value')];
      const name = textAt(key);
      if (!key || name === undefined) return [];
      const keyPlace = { path: key.place.path, range: key.outer };
      return [{ name, item, place: value ? entryPlace(keyPlace, value) : keyPlace, ...(value && { value }) }];
    }
    const [, name, scalar] = /^(\w+)(?:=(.*))?$/s.exec(textAt(item) ?? '') ?? [];
    if (name === undefined) return [];
    const { path, range } = item.place;
    const start = range.start + Math.max(name.length, text.slice(range.start, range.end).indexOf('=')) + 1;
    const value = scalar === undefined ? undefined : { scalar, outer: item.outer, place: { path, range: { start, end: range.end } } };
    return [{ name, place: { path, range: item.outer }, ...(value && { value }) }];
  });
  return [...mapped, ...listed];
}

/** Resolves `path` against `directory` to a project-relative path, which may start with `..`. */
export function resolvePath(directory: string, path: string): string {
  const parts: string[] = [];
  for (const part of `${directory}/${path}`.split('/')) {
    if (part === '..' && parts.length > 0 && parts.at(-1) !== '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return parts.join('/');
}

/** Returns the deployment environment named in a path: `staging` for `k8s/staging/app.yaml`. */
export function deploymentEnvironmentOfPath(path: string): string | undefined {
  const name = /(?:^|[/._-])(prod|production|staging|stage|qa|uat|preprod|sandbox|demo)(?=[/._-]|$)/i.exec(path)?.[1]?.toLowerCase();
  return name === 'production' ? 'prod' : name;
}

const thirdPartyImagePattern =
  /^(?:postgres|postgresql|postgis|timescaledb|mysql|mariadb|percona|redis|redis-stack|valkey|keydb|nginx|traefik|haproxy|envoy|caddy|rabbitmq|kafka|cp-kafka|zookeeper|cp-zookeeper|redpanda|elasticsearch|opensearch|kibana|grafana|prometheus|alertmanager|loki|tempo|jaeger|opentelemetry-collector|otel|minio|mongo|mongodb|cassandra|scylla|clickhouse|clickhouse-server|memcached|consul|vault|etcd|nats|mailhog|mailpit|adminer|pgadmin4?|pgbouncer|localstack|influxdb|cockroach|busybox|cadvisor|node-exporter|toxiproxy|keycloak|selenium|chrome|pulsar|couchdb|couchbase|neo4j|dynamodb-local|ethereum|geth)(?:-|$)/;

/** Whether the image is a well-known third-party one, such as `postgres`, and is not named after one of the project's apps. */
export function isThirdPartyImage(image: string, apps: readonly string[]): boolean {
  const name = imageName(image);
  return thirdPartyImagePattern.test(name) && !apps.some((app) => isNamedAfterApp(name, app));
}

/** `registry/team/my-app:1.2` → `my-app`. */
export function imageName(image: string): string {
  return (image.split('@')[0] ?? '')
    .replace(/^.*\//, '')
    .replace(/:[\s\S]*/, '')
    .toLowerCase();
}

export const toKebabCase = (name: string): string => name.toLowerCase().replaceAll('_', '-');

/** Whether `name` is the app's name with an optional suffix, such as `shop-web` for `shop`. Ignores case and `_` versus `-`. */
export const isNamedAfterApp = (name: string, app: string): boolean => `${toKebabCase(name)}-`.startsWith(`${toKebabCase(app)}-`);

const namesOf = ({ names, image }: Container): readonly string[] => [...names, ...(image === undefined ? [] : [imageName(image)])];

export const containerHasName = (container: Container, name: string): boolean =>
  namesOf(container).some((each) => toKebabCase(each) === toKebabCase(name));

export const isElixirVariable = (name: string): boolean =>
  /^(?:RELEASE_(?:NODE|COOKIE|DISTRIBUTION)|ERL_|PHX_|MIX_ENV|DNS_CLUSTER_QUERY)/.test(name);

export const runsElixir = ({ variables }: Container): boolean => [...variables.keys()].some(isElixirVariable);

/** Whether the command runs a task such as a migration, and starts nothing afterwards. */
export function isOneOffCommand(words: readonly string[]): boolean {
  const command = words.join(' ');
  if (/(?:^|[\s/]|phx\.|--)(?:start|start_iex|daemon|foreground|server|no-halt)(?![\w/-])/.test(command)) return false;
  // A step that begins with a module name is Elixir code of `eval`.
  const steps = command.split(/&&|[;\n]/).filter((step) => !/^[\s"']*(?:$|(?:echo|exit|done|fi)\b|[A-Z]\w*\.)/.test(step));
  return /(?:^|[\s/."']|\b(?:run|db)[-_])(?:eval|migrate|migrations?|seeds?|test|ecto\.setup)(?:\.sh|\.exs)?(?![\w/.@-])/.test(
    steps.at(-1) ?? '',
  );
}

/** Picks the containers of one platform that run the project. `isSure` is false if they are only a best guess. */
export function ownContainers(
  all: readonly Container[],
  apps: readonly string[],
): { readonly containers: readonly Container[]; readonly isSure: boolean } {
  const candidates = all.filter(({ image, isBuiltHere }) => isBuiltHere ?? (image === undefined || !isThirdPartyImage(image, apps)));
  const imageOf = ({ image = '' }: Container): string => imageName(image);
  // Match by container and image name first, because sidecars share the workload's name.
  const byContainer = ({ names, ...rest }: Container): Container => ({ ...rest, names: names.slice(-1) });
  const named = candidates.filter((each) => each.isBuiltHere || apps.some((app) => containerHasName(byContainer(each), app)));
  const images = new Set(named.map(imageOf).filter((image) => /^[\w.-]+$/.test(image)));
  if (named.length > 0) return { containers: candidates.filter((each) => named.includes(each) || images.has(imageOf(each))), isSure: true };
  const similar = candidates.filter((each) => namesOf(each).some((name) => apps.some((app) => isNamedAfterApp(name, app))));
  const inside = candidates.filter(({ place }) => !place.path.startsWith('../'));
  const chosen = [similar.filter(runsElixir), inside.filter(runsElixir), similar, inside].find(
    (some) => new Set(some.map(imageOf)).size === 1,
  );
  return { containers: chosen ?? [], isSure: chosen?.every((each) => similar.includes(each) && runsElixir(each)) ?? false };
}

/** A set of Kubernetes resources that are applied together. */
export interface ResourceBundle {
  readonly environment: string;
  readonly resources: readonly DocumentNode[];
  /** An unevaluated patch or template that may change the resources. */
  readonly unread?: UnreadSource;
  /** The files that belong to the bundle but could not be parsed. */
  readonly unparsed?: TextsByPath;
  /** Whether the resources come from a Helm chart, whose values can be overridden at install time. */
  readonly isChart?: true;
}

export interface Pod {
  readonly bundle: ResourceBundle;
  /** The resource that runs the pod, such as a Deployment, a StatefulSet or a bare Pod. */
  readonly workload: DocumentNode;
  readonly spec: DocumentNode;
  readonly labels: DocumentNode | undefined;
  readonly container: DocumentNode;
}
