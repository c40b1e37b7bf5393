/** `--explain-project`: shows the evidence that a project runs as a cluster. */
import path from 'node:path';
import { clusterEvidenceOf, clusterSignDescriptions } from '../../../core/project/evidence';
import type { ProjectFacts } from '../../../core/project/project';
import { rules } from '../../../core/rules/index';
import { lineStarts, type Place, positionAt } from '../../../core/text/positions';
import type { Disk } from '../../../host/disk';
import { relativePath } from '../files/shown-paths';

/** Returns text for stderr: each sign of a cluster with its location, and the effect on the severity of cluster-only rules. */
export function explainProject(project: ProjectFacts, declared: boolean | undefined, cwd: string, disk: Disk): string {
  const name = relativePath(cwd, project.root);
  const shown = name === '.' ? 'the project in the working directory' : `the project \`${name}\``;
  const place = (at: Place): string => formatLocation(project, at, cwd, disk);
  const signs = project.signs.map((sign) => `  ${place(sign)}: ${sign.what}`);
  const only = rules.filter((rule) => rule.onlyInCluster).map((rule) => `  ${rule.id}`);
  const kept = 'rules that only matter in a cluster keep their severity';
  if (declared !== undefined) {
    const effect = declared ? kept : 'rules that only matter in a cluster report `info`';
    return [`The configuration of ${shown} has \`"cluster": ${declared}\`, so ${effect}.`, ...clusterSizeAndOtpLines(project, place)].join(
      '\n',
    );
  }
  switch (clusterEvidenceOf(project)) {
    case 'signs':
      return [`${shown} is clustered, so ${kept}. Signs of a cluster:`, ...signs, ...clusterSizeAndOtpLines(project, place)].join('\n');
    case 'package':
      return [
        `${shown} shows no sign of a cluster, but it is a package that others may run in one, so ${kept}.`,
        ...(project.package ? [`  ${place(project.package)}: \`package\``] : []),
        ...clusterSizeAndOtpLines(project, place),
      ].join('\n');
    case 'none':
      return [
        `${shown} shows no sign of a cluster, so these rules report \`info\` unless the configuration sets another severity:`,
        ...only,
        'Signs of a cluster are:',
        ...clusterSignDescriptions.map((sign) => `  - ${sign}`),
        ...clusterSizeAndOtpLines(project, place),
      ].join('\n');
  }
}

function clusterSizeAndOtpLines(project: ProjectFacts, place: (at: Place) => string): readonly string[] {
  const { clusterSize, otp } = project;
  return [
    ...(clusterSize ? [`It has ${clusterSize.size} nodes or voting members:`, `  ${place(clusterSize)}`] : []),
    ...(otp ? [`Its minimum Erlang/OTP version is ${otp.major}:`, `  ${place(otp)}`] : []),
  ];
}

/** Formats a location as `lib/a.ex:3:5`, relative to the working directory. */
function formatLocation({ root }: ProjectFacts, at: Place, cwd: string, disk: Disk): string {
  const file = path.resolve(root, at.path);
  const shown = relativePath(cwd, file);
  const source = disk.read(file);
  if (source.kind !== 'text') return shown;
  const { line, column } = positionAt(lineStarts(source.text), at.range.start);
  return `${shown}:${line}:${column}`;
}
