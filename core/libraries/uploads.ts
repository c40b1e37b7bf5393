/** How uploaded files arrive, and where libraries put them. */

export const uploadStruct = 'Plug.Upload';

/** Matches the LiveView functions whose callback gets an uploaded file. */
export const uploadConsumers = /\bconsume_uploaded_entr(?:y|ies)$/;

export const temporaryPathFunctions = /^(?:System\.tmp_dir|Briefly\.create|Temp\.|Plug\.Upload\.random_file)/;

/** A module that uses `definition` gets `store/1`. */
export const waffle = { name: 'Waffle', app: 'waffle', localStorage: 'Waffle.Storage.Local', definition: 'Waffle.Definition' } as const;
