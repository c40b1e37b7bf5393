/** The library functions that are known to leave stored state alone. Edits of a lost update take any other call for a possible write. */
import { builderModules, changesetSteps, importedFunctions as ectoImports } from './ecto';
import { importedFunctions as phoenixImports, responseModules } from './phoenix';

/** Modules whose functions only compute, log or answer the request, except for `statefulFunctions`. */
export const statelessModules: readonly string[] = [
  ...builderModules,
  ...responseModules,
  ...'Bitwise Calendar Function Gettext JSON Money :crypto :lists :maps :math :rand :telemetry :timer'.split(' '),
];

export const statefulFunctions =
  /^(?:send|send_after|send_update\w*|spawn\w*|apply(?:_after|_interval)?|(?!get_)\w+_session|\w+_resp_cookie|\w+_async)$/;

/** Matches single functions of other modules. */
export const statelessFunctions = /^(?:System\.\w+_time|System\.unique_integer|Process\.sleep|Application\.(?:get|fetch|compile)_env!?)$/;

/** What contexts, controllers and LiveViews import from the stateless modules. */
export const statelessImports: ReadonlySet<string> = new Set([
  ...changesetSteps,
  ...ectoImports,
  ...phoenixImports,
  ...'gettext dgettext ngettext dngettext'.split(' '),
]);
