/** Tells a bug in the agent from an error of the user's code that passed through it. */

/** The agent raises none of these on purpose. */
const accidentPattern = /\*\* \((?:Bad\w+|\w+Clause|Match|Key|Arithmetic|UndefinedFunction|Protocol\.Undefined)Error\)/;
const framePattern = /^\s+(?:\([^)]+\) )?(?:\S+:\d+: (.+)|([A-Z:][\w.]*\.[\w?!]+[(/].*))$/;
/** The agent calls these for itself. It calls others, such as `:ets` and `File`, in the place of the user's code. */
const utilityPattern = /^(?:Enum|Enumerable|Map|MapSet|Keyword|List|String|Access|:lists|:maps|:erpc)\./;
const agentClosurePattern = /(?:BadFunctionError\)|:badfun,)[^#]*#Function<[^>]* in Netsplit\./;

/** `report` is a formatted exception with its stack trace. It may be nested in the reason of a failed start. */
export function isAgentCrash(report: string): boolean {
  if (agentClosurePattern.test(report)) return true;
  const start = report.search(accidentPattern);
  if (start < 0) return false;
  const functions = report
    .slice(start)
    .split('\n')
    .flatMap(
      (line) =>
        framePattern
          .exec(line)
          ?.slice(1)
          .join('')
          .replace(/^anonymous fn.* in /, '') ?? [],
    );
  return functions.find((name) => !utilityPattern.test(name))?.startsWith('Netsplit.') ?? false;
}
