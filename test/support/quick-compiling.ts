/** Skips the compiler's optimisation passes, which run after all errors and warnings are reported. */
export const quickCompiling = {
  ERL_COMPILER_OPTIONS: '[no_ssa_opt,no_recv_opt,no_bool_opt,no_share_opt,no_bsm_opt,no_throw_opt,no_postopt]',
};
