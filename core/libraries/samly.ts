export const sessions = { 'Samly.Provider': { unless: ['store'], below: 'Samly.State', advice: 'set `store: Samly.State.Session`' } };
