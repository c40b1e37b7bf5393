/** What the reports and front ends share about checking an application with its tests on two nodes. */

/** `store` names state that no test has crossed, such as `the ETS table :codes`. The result is a noun phrase. */
export const describeTestToWrite = (store?: string): string =>
  store
    ? `a test that writes ${store} in one request or call and asserts on it in the next, as a second visitor would`
    : 'a test in which one visitor changes something and a second visitor sees it, such as two `live/2` calls for one room';

/** The names of the drafted drills that show `state-on-one-node`, after the name of the module. */
export const localStateDrillNames = { duplicated: 'is one process for each key', notFound: 'is found from another node' } as const;

/** Whether a drill reproduces a finding about node-local state, so that its fix is verified with the tests on two nodes too. */
export const isLocalStateDrill = (name: string): boolean => Object.values(localStateDrillNames).some((each) => name.includes(each));

export const isLocalStateRule = (rule: string): boolean => /-(?:on|assumes)-one-node$/.test(rule);
