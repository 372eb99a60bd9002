/* toml++ for Swift: a document as a flat list of nodes, each with its position. */
#ifndef CTOML_H
#define CTOML_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef enum __attribute__((enum_extensibility(closed))) {
    ctoml_kind_error, ctoml_kind_table, ctoml_kind_array, ctoml_kind_text, ctoml_kind_integer, ctoml_kind_real,
    ctoml_kind_boolean, ctoml_kind_moment
} ctoml_kind;

typedef struct {
    const char *_Nullable bytes;
    size_t count;
} ctoml_text;

typedef struct {
    ctoml_kind kind;
    /* Of a table's member. */
    ctoml_text key;
    /* Of the key, the array's element or the error. Both count from 1, the column in characters. */
    uint32_t line, column;
    /* A string, or an error's description. */
    ctoml_text text;
    /* An integer, a boolean, or how many children a table or an array has. Each child follows with its own children. */
    int64_t integer;
    double real;
} ctoml_node;

typedef struct ctoml_document ctoml_document;

ctoml_document *_Nonnull ctoml_parse(const char *_Nonnull text, size_t count);
/* The first node is the root table, or an error. Valid until the document is freed. */
const ctoml_node *_Nonnull ctoml_nodes(const ctoml_document *_Nonnull document);
void ctoml_free(ctoml_document *_Nonnull document);

#ifdef __cplusplus
}
#endif

#endif
