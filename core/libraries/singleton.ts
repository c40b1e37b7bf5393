/** One process for the whole cluster, on `:global`. */
import type { Functions } from './library';

export const functions: Functions = [['Singleton', 'starts singleton', 'start_child']];
