/** Reads containers from ECS task definitions and services, in JSON or CloudFormation. */
import {
  type DocumentNode,
  documentsOf,
  entriesAt,
  entryPlace,
  nodeAtPath,
  nonNegativeIntegerOf,
  textAt,
  textsAt,
  textWithTemplateHoles,
} from './documents';
import { secretOf, unknownMark, type Variable } from './values';
import { type Container, deploymentEnvironmentOfPath, type TextsByPath, variablesIn } from './workload';

/** Looks up a key in both spellings: `desiredCount` in the ECS API, `DesiredCount` in CloudFormation. */
const ecsField = (data: DocumentNode | undefined, key: string): DocumentNode | undefined =>
  nodeAtPath(data, key) ?? nodeAtPath(data, key.charAt(0).toUpperCase() + key.slice(1));

export function ecsContainers(files: TextsByPath): readonly Container[] {
  const definitions: { readonly name: string; readonly data: DocumentNode }[] = [];
  const services: typeof definitions = [];
  for (const [path, text] of files) {
    if (!/containerDefinitions|desiredCount|AWS::ECS::/i.test(text)) continue;
    for (const root of documentsOf(path, text).roots) {
      const resources = entriesAt(root, 'Resources').filter(([, resource]) => textAt(resource, 'Type')?.startsWith('AWS::ECS::'));
      for (const [name, data] of [
        ['', root] as const,
        ['', nodeAtPath(root, 'taskDefinition')] as const,
        ...resources.map(([id, each]) => [id, nodeAtPath(each, 'Properties')] as const),
      ]) {
        if (data && ecsField(data, 'containerDefinitions')) definitions.push({ name, data });
        else if (data && ecsField(data, 'desiredCount')) services.push({ name, data });
      }
    }
  }
  const runs = (service: DocumentNode, { name, data }: (typeof definitions)[number]): boolean => {
    const reference = ecsField(service, 'taskDefinition');
    const { path, range } = reference?.place ?? service.place;
    const words: readonly string[] = reference
      ? (files
          .get(path)
          ?.slice(range.start, range.end)
          .match(/[\w-]+/g) ?? [])
      : [];
    return [name, textAt(ecsField(data, 'family')) ?? ''].some((each) => words.includes(each));
  };
  const defined = definitions.flatMap((definition) => {
    const service = services.find(({ data }) => runs(data, definition))?.data;
    return (ecsField(definition.data, 'containerDefinitions')?.items ?? []).map((container) =>
      containerOf(definition.data, container, service),
    );
  });
  const others = services.filter(({ data }) => !definitions.some((definition) => runs(data, definition)));
  return [
    ...defined,
    ...others.map(({ name, data }): Container => {
      const { place } = ecsField(data, 'taskDefinition') ?? data;
      const unread = { reason: 'the task definition, which is not in the repository, may set it', place };
      return { ...containerOf(data, data, data), names: [textAt(ecsField(data, 'serviceName')) ?? name], unread };
    }),
  ];
}

function containerOf(definition: DocumentNode, container: DocumentNode, service: DocumentNode | undefined): Container {
  const variables = new Map<string, Variable>();
  for (const { name, value, place } of variablesIn(ecsField(container, 'environment'))) {
    const text = (textAt(value) ?? unknownMark).replace(/\$\{[^}]{0,200}\}|<[\w-]{1,50}>/g, unknownMark);
    variables.set(name, { value: textWithTemplateHoles(text, place), place });
  }
  for (const { name, place } of variablesIn(ecsField(container, 'secrets')))
    variables.set(name, secretOf('a secret of the task definition', place));
  const [mode, count, more] = [
    ecsField(definition, 'networkMode'),
    ecsField(service, 'desiredCount'),
    ecsField(container, 'environmentFiles'),
  ];
  const [image, command, replicas] = [textAt(ecsField(container, 'image')), ecsField(container, 'command'), nonNegativeIntegerOf(count)];
  // Fargate implies the `awsvpc` network mode, which has no multicast.
  const fargate = ecsField(definition, 'requiresCompatibilities')?.items?.find(({ scalar }) => scalar === 'FARGATE');
  const entrypoint = ecsField(container, 'entryPoint');
  const { place } = ecsField(container, 'name') ?? container;
  return {
    platform: 'ecs',
    environment: deploymentEnvironmentOfPath(place.path) ?? 'prod',
    place,
    names: [textAt(ecsField(definition, 'family')) ?? '', textAt(ecsField(container, 'name')) ?? ''],
    ...(image !== undefined && { image }),
    variables,
    ...(more && more.items?.length !== 0 && { unread: { reason: 'it may come from `environmentFiles`', place: more.place } }),
    ...(count && replicas !== undefined && { replicas: { min: replicas, max: replicas, place: count.place, origin: 'the ECS service' } }),
    ...(command && { command: { words: [...textsAt(ecsField(container, 'entryPoint')), ...textsAt(command)], place: command.place } }),
    ...(entrypoint && { entrypoint: { words: textsAt(entrypoint), data: entrypoint } }),
    hostname: { label: '<hostname>', isName: true, isSet: true },
    volumes: [],
    ...(nodeAtPath(definition, 'ContainerDefinitions') && { isCloudFormation: true }),
    ...(fargate && { withoutMulticast: fargate.place }),
    ...(mode?.scalar === 'awsvpc' && { withoutMulticast: entryPlace(definition.keys?.get('networkMode'), mode) }),
  };
}
