/** The names that Elixir imports into every module automatically. */

/** The common functions and macros of `Kernel`, excluding special forms and definitions. */
export const kernelFunctions: ReadonlySet<string> = new Set(
  (
    'abs apply binary_part bit_size byte_size ceil div elem exit floor get_and_update_in get_in hd inspect is_atom is_binary ' +
    'is_bitstring is_boolean is_exception is_float is_function is_integer is_list is_map is_map_key is_nil is_number is_pid is_port is_reference ' +
    'is_struct is_tuple length make_ref map_size max min node not pop_in put_elem put_in raise rem reraise round self send spawn spawn_link ' +
    'spawn_monitor struct struct! tap then throw tl to_charlist to_string to_timeout trunc tuple_size update_in binding dbg destructure'
  ).split(' '),
);

/** Zero-arity Kernel functions that are often written without parentheses. */
export const bareKernelFunctions: ReadonlySet<string> = new Set(['node', 'self', 'make_ref']);
