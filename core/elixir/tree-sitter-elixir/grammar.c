/*
 * The Elixir grammar of npm's tree-sitter-elixir, with `end` as a reserved word. `npm run grammar` patches its scanner and makes grammar.wasm.
 *
 * The grammar alone also takes the `end` of each `case` for a variable. The parser follows that reading to the end of the file, so that its memory
 * grew with the square of the length: 1,000 functions with a `case` took more than WebAssembly has.
 */
#include "tree_sitter/parser.h"

/*
 * The generated lexer is one function with a `switch` over all states, which V8 takes long and much memory to optimise. With these two macros it
 * only says what one state does with one character, and `lex` keeps the answers in a table.
 */
typedef struct {
  enum __attribute__((packed)) { UNKNOWN, STOP, CONSUME, SKIP_OVER } move;
  /* The symbol that ends before the character, plus 1; 0 if none does. */
  uint8_t accepted;
  TSStateId next;
} Transition;

static Transition answer;

#undef START_LEXER
#define START_LEXER()                          \
  bool result = false, skip = false, eof;      \
  int32_t lookahead = lexer->lookahead;        \
  answer = (Transition){STOP};                 \
  if (false) {                                 \
  next_state:                                  \
    answer.move = skip ? SKIP_OVER : CONSUME;  \
    answer.next = state;                       \
    return result;                             \
  }

#undef ACCEPT_TOKEN
#define ACCEPT_TOKEN(symbol) answer.accepted = (symbol) + 1;

/* parser.c turns optimisation off for the compilers that it knows. */
#undef __clang__
#undef __GNUC__
#define tree_sitter_elixir generated
#include "parser.c"
#undef tree_sitter_elixir
#include "scanner.c"

_Static_assert(TOKEN_COUNT < UINT8_MAX, "a token fits into `accepted`");

/* By state and ASCII character. */
#define KEPT_STATES 700
static Transition transitions[KEPT_STATES][128];

static Transition transition(TSLexer *lexer, TSStateId state) {
  /* 0 is also the end of the text. */
  bool is_kept = state < KEPT_STATES && lexer->lookahead > 0 && lexer->lookahead < 128;
  if (is_kept && transitions[state][lexer->lookahead].move != UNKNOWN) return transitions[state][lexer->lookahead];
  ts_lex(lexer, state);
  if (is_kept) transitions[state][lexer->lookahead] = answer;
  return answer;
}

static bool lex(TSLexer *lexer, TSStateId state) {
  for (bool found = false;;) {
    Transition step = transition(lexer, state);
    if (step.accepted) {
      found = true;
      lexer->result_symbol = step.accepted - 1;
      lexer->mark_end(lexer);
    }
    if (step.move == STOP) return found;
    lexer->advance(lexer, step.move == SKIP_OVER);
    state = step.next;
  }
}

/* The generator wrote version 14 of the interface. Reserved words came with version 15, which is this much longer. */
typedef struct {
  uint16_t lex_state;
  uint16_t external_lex_state;
  uint16_t reserved_word_set_id;
} LexerMode;

typedef struct {
  TSLanguage version_14;
  const char *name;
  const TSSymbol *reserved_words;
  uint16_t max_reserved_word_set_size;
  uint32_t supertype_count;
  const TSSymbol *supertype_symbols;
  const void *supertype_map_slices;
  const TSSymbol *supertype_map_entries;
  uint8_t metadata[3];
} Language;

/* Set 0 is empty, set 1 has `end`. */
static const TSSymbol reserved_words[] = {0, anon_sym_end};
static LexerMode lex_modes[STATE_COUNT];
static Language language;

/* Called for each identifier, from its first character on. The parser compares the length. */
static bool lex_reserved_word(TSLexer *lexer, TSStateId state) {
  for (const char *expected = "end"; *expected; expected++) {
    if (lexer->lookahead != *expected) return false;
    lexer->advance(lexer, false);
  }
  lexer->mark_end(lexer);
  lexer->result_symbol = anon_sym_end;
  return true;
}

__attribute__((visibility("default"))) const void *tree_sitter_elixir(void) {
  for (unsigned state = 0; state < STATE_COUNT; state++) {
    lex_modes[state] = (LexerMode){ts_lex_modes[state].lex_state, ts_lex_modes[state].external_lex_state, 1};
  }
  language.version_14 = *generated();
  language.version_14.version = 15;
  language.version_14.lex_modes = (const void *)lex_modes;
  language.version_14.lex_fn = lex;
  language.version_14.keyword_lex_fn = lex_reserved_word;
  language.version_14.keyword_capture_token = aux_sym_identifier_token1;
  language.name = "elixir";
  language.reserved_words = reserved_words;
  language.max_reserved_word_set_size = 1;
  return &language;
}
