/** The project's name in a snippet. A snippet cannot read mix.exs, so it takes the name from the path of its file. */
import { capitalize } from '../../core/text/words';

/** Matches a path up to the folder that gives the project's name: the one below `lib` or `test`, or else the Mix project's own. */
const pathPrefixPattern =
  '^.*/(?:(?:lib|test)/(?!(?:mix|support|netsplit)/)|(?=[^/]+/(?:lib/|test/|priv/|config/[^/]+exs$)))(?=[a-z][^/]*/)';

/** Consumes a whole path in successive matches. Group 1: a path without a name folder. 2: a word of the name. 3: a word separator. */
const appNamePartsPattern = `${pathPrefixPattern}|^(.+)|(?:_web|_umbrella)?/.*|([a-z0-9]+)|(.)`.replace(/\[\^\/\]|\//g, (slash) =>
  slash === '/' ? String.raw`[\/\\]` : String.raw`[^\/\\]`,
);

const pathTransformVariable = (sample: string, word: string, separator: string): string =>
  `\${TM_FILEPATH/${appNamePartsPattern}/\${1:+${sample}}\${2:/${word}}${separator && `\${3:+${separator}}`}/gi}`;

const variableBySampleName: Readonly<Record<string, string>> = {
  my_app: pathTransformVariable('my_app', 'downcase', '_'),
  'my-app': pathTransformVariable('my-app', 'downcase', '-'),
  MyApp: pathTransformVariable('MyApp', 'capitalize', ''),
};

/** Replaces the sample names in the body of a snippet with variables that the editor resolves. */
export function withNamesFromPath(body: string): string {
  return body.replace(/my[_-]app|MyApp/g, (sample) => variableBySampleName[sample] ?? sample);
}

/** The reverse of `withNamesFromPath`. */
export function withSampleNames(body: string): string {
  return Object.entries(variableBySampleName).reduce((text, [sample, variable]) => text.replaceAll(variable, sample), body);
}

/** Skips the folders up to `lib` or `test`, or else all folders. Captures a word of the module's name, and a slash after it. */
const modulePartsPattern = String.raw`^(?:.*?[\/\\])??(?:lib|test[\/\\]support|test)[\/\\]|^.*[\/\\]|([^_.\-\/\\]+)(?:[_\-]|\.exs?$|$)?([\/\\])?`;

/** A snippet variable: `MyApp.Inventory.Machine`, from the path of the file that the snippet is inserted into. */
export const moduleNameVariable = `\${RELATIVE_FILEPATH/${modulePartsPattern}/\${1:/capitalize}\${2:+.}/g}`;

/** Returns the value that the editor gives `moduleNameVariable` for a path. */
export function moduleInPath(path: string): string {
  return path.replace(new RegExp(modulePartsPattern, 'g'), (_part, word = '', slash) => capitalize(word) + (slash ? '.' : ''));
}
