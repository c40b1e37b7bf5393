/** The names that commands in the manual give to a project's modules and processes: by the modules that they `use`, or that start them. */

export const placeholdersByUse: Readonly<Record<string, readonly string[]>> = {
  'MyApp.Repo': ['Ecto.Repo'],
  'MyApp.Presence': ['Phoenix.Presence'],
  'MyApp.Scheduler': ['Quantum', 'Quantum.Scheduler'],
};

export const placeholdersByStart: Readonly<Record<string, string>> = {
  'MyApp.PubSub': 'Phoenix.PubSub',
  'MyApp.Supervisor': 'Horde.DynamicSupervisor',
  'MyApp.Map': 'DeltaCrdt',
  'MyApp.Counters': 'DeltaCrdt',
};
