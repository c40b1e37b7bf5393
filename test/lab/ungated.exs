# Prints the functions of OTP's primitives that the fence neither gates nor knows to be harmless.
# A harmless one reaches no new destination and takes no path to write.
harmless = [
  prim_socket:
    ~w(accept bind cancel close debug enc_sockaddr finalize_close getopt getopt_native info init
       ioctl is_supported listen on_load open p_get peeloff peername peernames recv recvfrom
       recvmmsg recvmsg rest_iov sendfile_deferred_close setopt setopt_native shutdown socket_debug
       sockname socknames supports use_registry)a,
  prim_inet:
    ~w(accept async_accept async_recv attach bind chgopt chgopts close detach fdopen getfd
       gethostname getifaddrs getiflist getindex getopt getopts getservbyname getservbyport getstat
       getstatus gettype ifget ifset ignorefd is_sockopt_val listen open peeloff peername peernames
       recv recvfrom setopt setopts setpeername setsockname shutdown sockname socknames unrecv)a,
  prim_file:
    ~w(advise allocate altname close datasync file_desc_to_ref get_cwd get_handle
       internal_get_nif_resource internal_name2native internal_native2name internal_normalize_utf8
       ipread_s32bu_p32bu is_translatable on_load position pread pwrite read read_handle_info
       read_line sendfile start sync truncate write list_dir list_dir_all read_file read_file_info
       read_link read_link_all read_link_info set_cwd)a
]

gates = Netsplit.Fence.Gates.module_info(:exports)

unknown =
  for {module, names} <- harmless,
      {name, arity} <- module.module_info(:exports),
      name not in [:module_info | names] and {:"#{module}:#{name}", arity} not in gates,
      do: {module, name, arity}

IO.inspect(unknown)
