/* Streaming reads through libarchive. The library is loaded on first use: it needs libxml2 and ICU, which would
 * otherwise slow the start of every command. */
#ifndef CARCHIVE_H
#define CARCHIVE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct carchive carchive;

/* gzip goes through zlib, because libarchive does not verify its checksum. */
typedef enum { CARCHIVE_CONTAINER, CARCHIVE_GZIP, CARCHIVE_OTHER_COMPRESSION } carchive_layer;

/* Fills the buffer with input. Returns the byte count, 0 at the end, or -1. */
typedef long (*carchive_source)(void *_Nonnull context, void *_Nonnull buffer, size_t capacity);

typedef struct {
    /* Valid until the next call of carchive_next. */
    const char *_Nullable path;
    /* 0 if the archive does not state it. */
    int64_t size;
    /* A regular file with data of its own: no directory, device or link. */
    bool is_file;
    /* The input is one compressed file and not an archive. */
    bool is_bare;
} carchive_member;

/* NULL if libarchive cannot be loaded. Errors in the input are reported by carchive_next.
 * Removes either compression or an archive format, never both: libarchive would take a compressed log that starts with
 * zeros for an empty tar file. */
carchive *_Nullable carchive_open(carchive_source _Nonnull source, void *_Nonnull context, carchive_layer layer);

/* 1 for a member, 0 at the end, -1 on error. */
int carchive_next(carchive *_Nonnull reader, carchive_member *_Nonnull member);

/* Data of the current member. Returns the byte count, 0 at its end, or a negative number. */
long carchive_read(carchive *_Nonnull reader, void *_Nullable buffer, size_t capacity);

const char *_Nullable carchive_error(carchive *_Nonnull reader);

void carchive_close(carchive *_Nonnull reader);

#endif
